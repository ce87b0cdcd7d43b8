#ifndef PORTCULLIS_CONVERT_RULES_ATTESTATIONS_H_
#define PORTCULLIS_CONVERT_RULES_ATTESTATIONS_H_

// The conditions on an attestation of `verifyImages`. It mirrors ImageEntry::Conditional in
// src/policy/kyverno/classic/image_entry.cc. The search has no registry, so it checks none of this.

#include "convert/rules/rule.h"

namespace portcullis::convert {

// Whether the attestation that was verified last meets the conditions of `attestation`, which is
// a part of `entry`. `subject` is the image and the attestation, as `extractPayload` takes them.
Expr MeetsConditions(const doc::Value& attestation, const doc::Value& entry, const Exprs& subject,
                     const Source& source, const Scope& scope);

// What the new policy says if the attestation is missing, or fails its conditions.
std::string AttestationMessage(const doc::Value& attestation, std::string_view type, Job& job);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_ATTESTATIONS_H_
