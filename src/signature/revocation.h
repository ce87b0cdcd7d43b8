#ifndef PORTCULLIS_SIGNATURE_REVOCATION_H_
#define PORTCULLIS_SIGNATURE_REVOCATION_H_

// Checks whether certificates are revoked, using OCSP and certificate revocation lists (CRLs).

#include "signature/chain.h"
#include "signature/verifier.h"

namespace portcullis::signature {

// Fails if a certificate in the trusted `chain` is revoked. Only certificates that name an OCSP
// responder or a CRL are checked, and OCSP is tried first. If no source gives a valid answer, the
// error has the code kIo.
base::Result<void> CheckRevocation(const Certificates& chain, const Environment& environment);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_REVOCATION_H_
