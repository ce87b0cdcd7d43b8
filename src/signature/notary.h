#ifndef PORTCULLIS_SIGNATURE_NOTARY_H_
#define PORTCULLIS_SIGNATURE_NOTARY_H_

// Verifies Notary Project signatures (JWS and COSE) at the strict level, for any identity.
// Error codes are those of verifier.h.

#include <cstdint>
#include <memory>
#include <string_view>

#include "base/error.h"
#include "signature/verifier.h"

namespace portcullis::signature {

// The manifest that must have been signed.
struct Descriptor {
  std::string_view media_type;
  std::string_view digest;
  std::int64_t size = 0;
};

// Immutable, cheap to copy and thread-safe.
class NotaryVerifier {
 public:
  // Both arguments are PEM. With `tsa_certificates`, every signature needs a timestamp.
  static base::Result<NotaryVerifier> Create(std::string_view certificates,
                                             std::string_view tsa_certificates = {});

  // `media_type` is application/jose+json or application/cose. Revocation is checked through
  // `environment.fetch`, at the URLs in the certificates, once the chain is known to be trusted.
  base::Result<Verified> Verify(std::string_view envelope, std::string_view media_type,
                                const Descriptor& target, const Environment& environment) const;

 private:
  struct Stores;
  NotaryVerifier() = default;
  std::shared_ptr<const Stores> stores_;
};

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_NOTARY_H_
