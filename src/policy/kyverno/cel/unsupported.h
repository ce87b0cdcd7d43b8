#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_UNSUPPORTED_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_UNSUPPORTED_H_

// What a policy that compiles asks for and can never get. The webhook refuses to store such a
// policy and `check` reports an error, but one that is already stored still loads. Pure.

#include "doc/value.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/cel/policy.h"

namespace portcullis::policy::kyverno {

// Whether it is a MutatingPolicy with `evaluation.mode: JSON`, and the error for that.
bool MutatesJson(const PolicyCommon& policy);
void RefuseJsonMutation(FieldErrors& errors);

// That, and what a namespaced policy wants from outside its namespace.
FieldErrors FindUnsupported(const PolicyCommon& policy, const doc::Value& spec);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_UNSUPPORTED_H_
