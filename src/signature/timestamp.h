#ifndef PORTCULLIS_SIGNATURE_TIMESTAMP_H_
#define PORTCULLIS_SIGNATURE_TIMESTAMP_H_

// Verifies RFC 3161 timestamps.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "signature/chain.h"

namespace portcullis::signature {

struct Timestamp {
  std::int64_t time = 0;
  std::int64_t accuracy_seconds = 0;  // rounded up
  Certificates chain;
  // True if the token has a signingCertificateV2 attribute that matches `chain`.
  bool names_signer = false;
};

// Verifies a timestamp. `der` is a TimeStampResp or a TimeStampToken. One of `authorities` must
// have issued it for `message`, and must have been valid at the time in the timestamp.
base::Result<Timestamp> VerifyTimestamp(std::string_view der, std::string_view message,
                                        std::span<const Authority> authorities);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_TIMESTAMP_H_
