#ifndef PORTCULLIS_SIGNATURE_REVOCATION_H_
#define PORTCULLIS_SIGNATURE_REVOCATION_H_

// Certificate revocation through OCSP and CRLs.

#include "signature/chain.h"
#include "signature/verifier.h"

namespace portcullis::signature {

// Checks each certificate of a trusted chain that names an OCSP responder or a CRL. OCSP comes
// first. If no source gives a valid answer, the error has the code kIo.
base::Result<void> CheckRevocation(const Certificates& chain, const Environment& environment);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_REVOCATION_H_
