#ifndef PORTCULLIS_SIGNATURE_TRUSTED_ROOT_H_
#define PORTCULLIS_SIGNATURE_TRUSTED_ROOT_H_

// Reads a trusted root, which lists the CAs, transparency logs and timestamp authorities that a
// Sigstore verifier trusts.

#include <memory>
#include <string_view>

#include "base/error.h"
#include "signature/tuf.h"

namespace portcullis::signature {

struct TrustedRoot;  // immutable, so threads may share it

// Reads a trusted_root.json, or merges several that follow each other, as
// `gh attestation trusted-root` prints them. Errors name the field.
base::Result<std::shared_ptr<const TrustedRoot>> ParseTrustedRoot(std::string_view json);
// Builds a trusted root from the separate PEM files of a TUF repository. Nothing but those files is
// trusted.
base::Result<std::shared_ptr<const TrustedRoot>> TrustedRootFromPem(const PemTargets& targets);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_TRUSTED_ROOT_H_
