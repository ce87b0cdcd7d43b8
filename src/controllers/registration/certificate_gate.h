#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_CERTIFICATE_GATE_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_CERTIFICATE_GATE_H_

// Ensures that a replica presents a certificate to API servers only once the registered webhooks
// trust it. Until then, a new replica is not ready, and a running replica keeps its old
// certificate. Times are milliseconds on a monotonic clock. The class is not thread-safe.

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
  // `identity` must outlive the gate. `host` is the name that API servers expect in the
  // certificate.
  CertificateGate(transport::IdentityHolder& identity, std::string host)
      : identity_(identity), host_(std::move(host)) {}

  // Switches to the newly loaded certificate once the webhooks trust it, or if the old one is no
  // longer usable. `authorities` are the CA certificates that came with the newest certificate.
  // `bundles` are the CA bundles of the registered webhooks.
  void Update(const std::string& authorities, std::set<std::string> bundles, std::uint64_t now);

  // Returns the authorities that the webhooks must trust, for both the certificate in use and a new
  // one that is waiting.
  std::vector<std::string> Needed() const;
  // Returns true if API servers are expected to accept the certificate in use.
  bool is_open() const { return is_open_; }
  // Returns the reason why a certificate has been waiting too long to be trusted, or an empty
  // string if none has.
  const std::string& problem() const { return problem_; }

 private:
  using Identity = std::shared_ptr<const transport::TlsIdentity>;
  struct Known {
    // The authority that vouches for the certificate. It is empty if none is known.
    std::string authority;
    // Why one of `bundles_` rejects the certificate. It is empty if all trust it, and unset until
    // that is checked.
    std::optional<std::string> refusal;
    std::uint64_t first_seen = 0;
  };

  const Known& Examine(const Identity& identity, const std::string& authorities, std::uint64_t now);

  transport::IdentityHolder& identity_;
  const std::string host_;
  std::map<Identity, Known> known_;
  std::string authorities_;
  std::set<std::string> bundles_;
  // When `bundles_` last changed. Seeing them for the first time does not count as a change.
  std::optional<std::uint64_t> changed_at_;
  bool is_open_ = false;
  std::string problem_;
};

// Returns the reason why a client that trusts `authorities` (PEM) rejects `identity` for `host`, or
// an empty string if the client accepts it.
std::string RefusalBy(const std::string& authorities, const transport::TlsIdentity& identity,
                      const std::string& host);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_CERTIFICATE_GATE_H_
