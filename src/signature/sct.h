#ifndef PORTCULLIS_SIGNATURE_SCT_H_
#define PORTCULLIS_SIGNATURE_SCT_H_

// Verifies signed certificate timestamps (SCTs, RFC 6962), which show that a certificate was
// submitted to a certificate transparency log.

#include <span>

#include "signature/trust.h"

namespace portcullis::signature {

// Checks that the leaf of the verified `chain` embeds an SCT that one of `logs` has signed.
base::Result<void> VerifySct(const Certificates& chain, std::span<const Log> logs);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_SCT_H_
