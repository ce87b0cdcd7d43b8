#ifndef PORTCULLIS_SIGNATURE_ATTESTOR_DOCUMENT_H_
#define PORTCULLIS_SIGNATURE_ATTESTOR_DOCUMENT_H_

// Reads the `cosign` field of an ImageValidatingPolicy attestor.

#include <string_view>
#include <vector>

#include "base/error.h"
#include "doc/value.h"
#include "signature/verifier.h"

namespace portcullis::signature {

// Converts the `cosign` field into an Attestor. Expressions and Secret references must have been
// replaced by their values. An empty key or certificate is an error, so that the attestor never
// becomes keyless by accident. If the attestor comes from a classic rule (`is_classic`), its
// identity may contain wildcards or be empty.
base::Result<Attestor> ReadAttestor(const doc::Value& cosign, bool is_classic);

// Returns true if `name` may be a key of `additionalExtensions`. That is the OID of one of Fulcio's
// certificate extensions, or one of ExtensionNames().
bool IsKnownExtension(std::string_view name);
std::vector<std::string_view> ExtensionNames();

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_ATTESTOR_DOCUMENT_H_
