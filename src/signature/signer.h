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
  TrustedRoot given;  // an empty part comes from the environment
  IdentityMatcher identity;
};

// Checks the signature, timestamps, log entries, chain, SCT and identity, but not what was signed.
base::Result<Verified> VerifySigner(const CompiledAttestor& attestor, const Material& material,
                                    const Environment& environment);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_SIGNER_H_
