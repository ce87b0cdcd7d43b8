#ifndef PORTCULLIS_SIGNATURE_ATTESTOR_DOCUMENT_H_
#define PORTCULLIS_SIGNATURE_ATTESTOR_DOCUMENT_H_

// Reads the `cosign` field of an ImageValidatingPolicy attestor.

#include "base/error.h"
#include "doc/value.h"
#include "signature/verifier.h"

namespace portcullis::signature {

// Expressions and Secret references must have been replaced by their values. An empty key or
// certificate is an error, so that it never turns into a keyless attestor. In an attestor that was
// converted from a classic rule, the identity takes wildcards and may be empty.
base::Result<Attestor> ReadAttestor(const doc::Value& cosign, bool is_classic);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_ATTESTOR_DOCUMENT_H_
