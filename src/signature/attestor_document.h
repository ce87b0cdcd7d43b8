#ifndef PORTCULLIS_SIGNATURE_ATTESTOR_DOCUMENT_H_
#define PORTCULLIS_SIGNATURE_ATTESTOR_DOCUMENT_H_

// Reads the `cosign` field of an ImageValidatingPolicy attestor.

#include "base/error.h"
#include "doc/value.h"
#include "signature/verifier.h"

namespace portcullis::signature {

// Converts the `cosign` field into an Attestor. Expressions and Secret references must have been
// replaced by their values. An empty key or certificate is an error, so that the attestor never
// becomes keyless by accident. If the attestor comes from a classic rule (`is_classic`), its
// identity may contain wildcards or be empty.
base::Result<Attestor> ReadAttestor(const doc::Value& cosign, bool is_classic);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_ATTESTOR_DOCUMENT_H_
