#ifndef PORTCULLIS_SIGNATURE_TRUST_H_
#define PORTCULLIS_SIGNATURE_TRUST_H_

// Defines the contents of a Sigstore trusted root. Code in other directories includes
// trusted_root.h instead.

#include <string>
#include <string_view>
#include <vector>

#include "signature/chain.h"

namespace portcullis::signature {

// A Rekor log or a certificate transparency log.
struct Log {
  Key key = {};
  std::string id = {};
  std::string checkpoint_id = {};  // empty if checkpoints use `id`
  RsaPadding padding = RsaPadding::kPkcs1;
  Period period = {};

  bool Signed(std::string_view message, std::string_view signature) const {
    return SignsMessage(key.get(), DefaultHash(key.get()), message, signature, padding);
  }
};

struct TrustedRoot {
  std::vector<Authority> certificate_authorities;
  std::vector<Authority> timestamp_authorities;
  std::vector<Log> rekor_logs;
  std::vector<Log> ct_logs;
};

// These two functions read the log keys or the timestamp authority that a policy gives as PEM. The
// results have no validity period, so they are trusted at all times.
base::Result<std::vector<Log>> LogsFromPem(std::string_view pem);
base::Result<Authority> TimestampAuthorityFromPem(std::string_view pem);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_TRUST_H_
