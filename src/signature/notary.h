#ifndef PORTCULLIS_SIGNATURE_NOTARY_H_
#define PORTCULLIS_SIGNATURE_NOTARY_H_

// Verifies Notary Project signatures (JWS and COSE). It uses Notary's verification level "strict",
// and accepts any signer whose certificate chain is trusted. Error codes mean the same as in
// verifier.h.

#include <cstdint>
#include <memory>
#include <string_view>

#include "base/error.h"
#include "signature/verifier.h"

namespace portcullis::signature {

// Identifies the manifest that the signature must cover.
struct Descriptor {
  std::string_view media_type;
  std::string_view digest;
  std::int64_t size = 0;
};

// Verifies signatures against a set of trusted certificates. It is immutable, cheap to copy and
// thread-safe.
class NotaryVerifier {
 public:
  // Both arguments are PEM. If `tsa_certificates` names timestamp authorities, every signature
  // needs a timestamp from one of them.
  static base::Result<NotaryVerifier> Create(std::string_view certificates,
                                             std::string_view tsa_certificates = {});

  // Verifies that `envelope` is a trusted signature of `target`. `media_type` is
  // application/jose+json or application/cose. Once the chain is known to be trusted, revocation is
  // checked through `environment.fetch`, at the URLs in the certificates.
  base::Result<Verified> Verify(std::string_view envelope, std::string_view media_type,
                                const Descriptor& target, const Environment& environment) const;

 private:
  struct Stores;
  NotaryVerifier() = default;
  std::shared_ptr<const Stores> stores_;
};

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_NOTARY_H_
