#ifndef PORTCULLIS_KUBE_CREDENTIAL_PLUGIN_H_
#define PORTCULLIS_KUBE_CREDENTIAL_PLUGIN_H_

// A program that says who we are: `users[].user.exec` of a kubeconfig, as clouds use it.
//
// It gets an ExecCredential in KUBERNETES_EXEC_INFO and prints one with a token or a certificate
// (client.authentication.k8s.io/v1 or v1beta1). The answer is used until it expires or the server
// refuses it.
//
// The thread of one loop.

#include <uv.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "doc/value.h"
#include "kube/credential_source.h"

namespace portcullis::kube {

// Whether a person can see and answer the program's prompts.
enum class Attendance : std::uint8_t {
  kUnattended,  // it has a minute, and its standard error becomes the message if it fails
  kAttended,    // it has any time, our standard error, and our standard input if that is a terminal
};

// Checks the PEM texts.
base::Result<std::shared_ptr<const net::TlsOptions>> MakeTlsOptions(std::string_view ca,
                                                                    std::string_view certificate,
                                                                    std::string_view key);

// Reads what the program printed. `authorities` are those that the connection trusts.
base::Result<Credential> ReadCredential(std::string_view text, std::string_view api_version,
                                        std::string_view authorities);

class CredentialPlugin final : public CredentialSource {
 public:
  // `exec` as in the kubeconfig, whose folder relative commands begin at. `cluster` is what
  // programs that ask for it are told.
  static base::Result<std::shared_ptr<CredentialPlugin>> Read(
      const doc::Value& exec, const std::string& folder, const doc::Value& cluster,
      std::string authorities, Attendance attendance = Attendance::kUnattended);

  void Get(uv_loop_t* loop, Reader reader) override;
  void Forget() override { known_ = {}; }
  void Stop() override;

 private:
  struct Run;

  CredentialPlugin() = default;
  void Start(uv_loop_t* loop);
  void End(const base::Result<Credential>& credential);

  std::string command_;
  std::vector<std::string> arguments_;
  std::vector<std::string> environment_;  // NAME=value
  std::string api_version_;
  std::string install_hint_;
  std::string authorities_;
  bool is_attended_ = false;
  bool is_interactive_ = false;
  Credential known_;  // nothing in it: none
  std::vector<Reader> readers_;
  Run* run_ = nullptr;  // belongs to the loop
};

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_CREDENTIAL_PLUGIN_H_
