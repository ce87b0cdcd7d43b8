#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_AUTHORITY_CLAIMS_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_AUTHORITY_CLAIMS_H_

// Replicas have certificates of different authorities during a rollout, or while a new Secret
// reaches them one by one. So each claims the authorities that it needs, in an annotation of the
// Lease, and the leader registers all that are claimed. A claim ends ten minutes after the last
// replica has renewed it. Times are seconds since 1970. One thread.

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

  // Learns the claims in `annotation`, and returns what it should be with those of `needed`. Claims
  // are remembered, because deployment tools may replace the Lease.
  std::string Update(std::string_view annotation, std::span<const std::string> needed,
                     std::int64_t now);
  // `own`, followed by the claimed authorities that it lacks.
  std::string Bundle(std::string own) const;

 private:
  struct Claim {
    std::int64_t until = 0;
    std::int64_t expires = 0;  // the authority itself; 0: it is no certificate
  };
  Claim& ClaimOf(std::string_view authority);

  std::map<std::string, Claim, std::less<>> claims_;  // by PEM text
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_AUTHORITY_CLAIMS_H_
