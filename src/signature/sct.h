#ifndef PORTCULLIS_SIGNATURE_SCT_H_
#define PORTCULLIS_SIGNATURE_SCT_H_

// Signed certificate timestamps (RFC 6962).

#include <span>

#include "signature/trust.h"

namespace portcullis::signature {

// One of `logs` must have signed an SCT that is embedded in the leaf of the verified `chain`.
base::Result<void> VerifySct(const Certificates& chain, std::span<const Log> logs);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_SCT_H_
