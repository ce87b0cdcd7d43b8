#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_CERTIFICATE_GATE_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_CERTIFICATE_GATE_H_

// A replica shows API servers a certificate only once the registered webhooks trust it. Until then
// a new replica is not ready, and a running one keeps its old certificate. Times are milliseconds
// of a clock that never jumps. One thread.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "transport/identity_holder.h"

namespace portcullis::controllers {

class CertificateGate {
 public:
  // `identity` is borrowed. `host` is the name that API servers expect.
  CertificateGate(transport::IdentityHolder& identity, std::string host)
      : identity_(identity), host_(std::move(host)) {}

  // `authorities` came with the newest certificate. `bundles` are those of the registered webhooks.
  // Shows the offered certificate if it is time.
  void Update(const std::string& authorities, std::set<std::string> bundles, std::uint64_t now);

  // The authorities of the shown and the offered certificate, which the webhooks must trust.
  std::vector<std::string> Needed() const;
  // Whether API servers accept the certificate that is shown.
  bool is_open() const { return is_open_; }
  // Why a certificate has been waiting for long; empty if none has.
  const std::string& problem() const { return problem_; }

 private:
  using Identity = std::shared_ptr<const transport::TlsIdentity>;
  struct Known {
    std::string authority;               // that vouches for it; empty: none is known
    std::optional<std::string> refusal;  // by `bundles_`; empty: they all trust it
    std::uint64_t first_seen = 0;
  };

  const Known& Examine(const Identity& identity, const std::string& authorities, std::uint64_t now);

  transport::IdentityHolder& identity_;
  const std::string host_;
  std::map<Identity, Known> known_;
  std::string authorities_;
  std::set<std::string> bundles_;
  std::optional<std::uint64_t> changed_at_;  // `bundles_`, apart from their first sight
  bool is_open_ = false;
  std::string problem_;
};

// Why a client that trusts `authorities` (PEM) refuses `identity` for `host`; empty: it does not.
std::string RefusalBy(const std::string& authorities, const transport::TlsIdentity& identity,
                      const std::string& host);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_CERTIFICATE_GATE_H_
