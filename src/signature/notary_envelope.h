#ifndef PORTCULLIS_SIGNATURE_NOTARY_ENVELOPE_H_
#define PORTCULLIS_SIGNATURE_NOTARY_ENVELOPE_H_

// Reads the two envelope formats of the Notary Project and checks their headers.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "signature/chain.h"

namespace portcullis::signature {

struct NotaryEnvelope {
  std::string algorithm;  // as JWS names it, such as PS256
  std::string message;    // the signed bytes
  std::string payload;
  std::string signature;
  std::optional<std::int64_t> expiry;
  Certificates chain;  // never empty
  std::string timestamp;
};

base::Result<NotaryEnvelope> ReadNotaryEnvelope(std::string_view bytes,
                                                std::string_view media_type);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_NOTARY_ENVELOPE_H_
