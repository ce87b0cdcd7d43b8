#ifndef PORTCULLIS_SIGNATURE_SIGNER_H_
#define PORTCULLIS_SIGNATURE_SIGNER_H_

// Decides whether an attestor made a signature. Every cosign format goes through VerifySigner.

#include "signature/identity.h"
#include "signature/material.h"
#include "signature/trust.h"
#include "signature/verifier.h"

namespace portcullis::signature {

struct CompiledAttestor {
  Attestor options;
  Key key;
  Certificate certificate;
  const EVP_MD* hash = nullptr;
  // The CAs, logs and timestamp authorities that the attestor lists itself. For an empty list, the
  // trusted root of the Environment is used.
  TrustedRoot given;
  IdentityMatcher identity;
};

// Checks the signature, its timestamps, log entries, certificate chain and SCT, and the signer's
// identity. The caller must check that the signed content is about the right image.
base::Result<Verified> VerifySigner(const CompiledAttestor& attestor, const Material& material,
                                    const Environment& environment);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_SIGNER_H_
