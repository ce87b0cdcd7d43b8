#ifndef PORTCULLIS_KUBE_CONFIG_H_
#define PORTCULLIS_KUBE_CONFIG_H_

// Where the Kubernetes API is and how to show who we are, from a kubeconfig or from what every Pod
// is given. Tokens and certificates in files are read again, because they are rotated.
//
// Belongs to the thread that makes the calls.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "kube/credential_plugin.h"
#include "net/http_proxy.h"

namespace portcullis::kube {

struct ApiServer {
  std::string host;  // a name or an address, without brackets
  std::uint16_t port = 443;
  std::string path;              // in front of all others, for servers behind a proxy
  std::string certificate_name;  // that its certificate must have
  std::shared_ptr<const net::TlsOptions> trust;
  std::string token;
  std::string token_file;
  std::shared_ptr<CredentialSource> plugin;  // knows token and certificate; null: there is none
  std::vector<std::string> headers;          // for impersonation, or a password
  std::string proxy;                         // a URL; empty: none
  bool is_tls = true;                        // false for `kubectl proxy`, which gets no credentials
  // The files from which the parts of `trust` come. Empty: that part is not in a file.
  std::string ca_file;
  std::string certificate_file;
  std::string key_file;
  bool compresses_lists = false;  // for commands, which may be far from the cluster

  // The token to send now; empty: none, a certificate says who we are. Without the plug-in's.
  base::Result<std::string> Token() const;
  // Updates `trust` from its files. It stays as it is while they are missing, empty or invalid.
  void ReloadTrust();
};

// What a context of the file says; empty: the current one. What is not supported is an error that
// names it.
base::Result<ApiServer> ReadKubeconfig(const std::string& path, std::string_view context = {});

// The same for the files of $KUBECONFIG. The first file that has a context, cluster or user of a
// name decides what it is, and relative paths start at that file.
base::Result<ApiServer> ReadKubeconfigs(const std::vector<std::string>& paths,
                                        std::string_view context, Attendance attendance);

// The service account of the Pod that this process runs in.
base::Result<ApiServer> InClusterServer();

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_CONFIG_H_
