#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_UNSUPPORTED_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_UNSUPPORTED_H_

// Finds unsupported features in a policy that compiles. The webhook refuses to store such a policy
// and `check` reports an error, but a policy that is already stored still loads. All functions are
// pure.

#include "doc/value.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/cel/policy.h"

namespace portcullis::policy::kyverno {

// Returns errors for a namespaced policy that uses the global context or the Secrets of another
// namespace.
FieldErrors FindUnsupported(const PolicyCommon& policy, const doc::Value& spec);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_UNSUPPORTED_H_
