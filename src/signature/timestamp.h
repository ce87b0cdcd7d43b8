#ifndef PORTCULLIS_SIGNATURE_TIMESTAMP_H_
#define PORTCULLIS_SIGNATURE_TIMESTAMP_H_

// RFC 3161 timestamps.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "signature/chain.h"

namespace portcullis::signature {

struct Timestamp {
  std::int64_t time = 0;
  std::int64_t accuracy = 0;  // seconds, rounded up
  Certificates chain;
  bool names_signer = false;  // a signingCertificateV2 attribute matches the chain
};

// `der` is a TimeStampResp or a TimeStampToken. One of `authorities` must have issued it for
// `message`, and have been valid at the time that it states.
base::Result<Timestamp> VerifyTimestamp(std::string_view der, std::string_view message,
                                        std::span<const Authority> authorities);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_TIMESTAMP_H_
