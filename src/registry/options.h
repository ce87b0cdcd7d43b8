#ifndef PORTCULLIS_REGISTRY_OPTIONS_H_
#define PORTCULLIS_REGISTRY_OPTIONS_H_

// Settings for reaching registries and other services. Each field is a flag in
// docs/reference/flags.md.

#include <string>
#include <vector>

namespace portcullis::registry {

struct Options {
  bool enabled = false;            // --registry
  std::vector<std::string> hosts;  // allowed registries; empty allows all
  std::vector<std::string> ca_files;
  bool allow_insecure = false;
  std::vector<std::string> providers;
  std::vector<std::string> pull_secrets;
  std::string secret_namespace;  // The namespace of Secrets that are named without a namespace.
  std::string trusted_root;      // path of a file
  std::string tuf_mirror;
  std::string tuf_root;  // path of a file
  std::string cache_ttl = "60m";
  // The hosts that policies may call over HTTP. An empty list allows none.
  std::vector<std::string> http_hosts;
  bool http_in_namespaced_policies = false;
  // The KMS addresses that policies may use. An empty list allows none.
  std::vector<std::string> kms_keys;
};

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_OPTIONS_H_
