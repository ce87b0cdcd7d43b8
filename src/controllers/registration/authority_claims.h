#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_AUTHORITY_CLAIMS_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_AUTHORITY_CLAIMS_H_

// Tracks which certificate authorities the webhooks must trust. Replicas have certificates from
// different authorities during a rollout, or while a new Secret reaches them one by one. So each
// replica claims the authorities that it needs in an annotation of the Lease, and the leader
// registers all claimed authorities. A claim ends ten minutes after its last renewal. Times are the
// API server's, in seconds since 1970. The class is not thread-safe.

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>

namespace portcullis::controllers {

class AuthorityClaims {
 public:
  static constexpr std::string_view kAnnotation = "portcullis/authorities";
  static constexpr std::int64_t kLife = 600;

  // Reads the claims in `annotation`, adds or renews claims for the authorities in `needed`, and
  // returns the annotation's new value. Claims are also kept in memory, because deployment tools
  // may replace the Lease.
  std::string Update(std::string_view annotation, std::span<const std::string> needed,
                     std::int64_t now);
  // Returns the PEM bundle `own`, followed by the claimed authorities that it lacks.
  std::string Bundle(std::string own) const;

 private:
  struct Claim {
    std::int64_t until = 0;
    // When the authority's certificate expires, or 0 if the text is not a certificate.
    std::int64_t expires = 0;
  };
  Claim& ClaimOf(std::string_view authority);

  std::map<std::string, Claim, std::less<>> claims_;  // by PEM text
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_AUTHORITY_CLAIMS_H_
