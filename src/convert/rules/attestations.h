#ifndef PORTCULLIS_CONVERT_RULES_ATTESTATIONS_H_
#define PORTCULLIS_CONVERT_RULES_ATTESTATIONS_H_

// Translates the conditions on an attestation of `verifyImages`. The results must agree with
// ImageEntry::Conditional in src/policy/kyverno/classic/image_entry.cc. The automatic comparison
// with the original has no registry, so it checks none of this.

#include "convert/rules/rule.h"

namespace portcullis::convert {

// Returns CEL that is true if the most recently verified attestation meets the conditions of
// `attestation`, which is part of `entry`. `subject` holds the arguments of `extractPayload`: the
// image and the attestation.
Expr MeetsConditions(const doc::Value& attestation, const doc::Value& entry, const Exprs& subject,
                     const Source& source, const Scope& scope);

// Returns CEL that is true if the most recently verified attestation says when its scan ended.
Expr IsScan(const Exprs& subject);

// Returns the new policy's message for an attestation that is missing or fails its conditions.
std::string AttestationMessage(const doc::Value& attestation, std::string_view type, Job& job);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_ATTESTATIONS_H_
