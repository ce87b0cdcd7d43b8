#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_FIELDS_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_FIELDS_H_

// The fields of `spec` of the kinds of kyverno.io (docs/spec/kyverno-classic.md 2, 3, 12, 13).
// Parts whose form is free, such as patterns and nested loops, are read where they are compiled.
// Pure functions.

#include <span>

#include "doc/fields.h"

namespace portcullis::policy::kyverno::classic {

extern const std::span<const doc::Field> kPolicyFields;        // ClusterPolicy, Policy
extern const std::span<const doc::Field> kStrictPolicyFields;  // the same as v2beta1
extern const std::span<const doc::Field> kPolicyExceptionFields;
extern const std::span<const doc::Field> kCleanupPolicyFields;
extern const std::span<const doc::Field> kGlobalEntryFields;  // GlobalContextEntry

// Parts of them, which also stand where the schema says nothing.
extern const std::span<const doc::Field> kConditionFields;   // one condition
extern const std::span<const doc::Field> kConditionsFields;  // `any` and `all`
extern const std::span<const doc::Field> kValidateLoopFields;
extern const std::span<const doc::Field> kMutateLoopFields;
extern const std::span<const doc::Field> kAttestorSetFields;

// Adds the members that nobody reads in those parts of a policy whose form the schema leaves free:
// `preconditions: {anny: [...]}`, loops in loops. An API server keeps them, Kyverno passes over
// them.
void FindUnreadMembers(const doc::Value& document, doc::FieldFindings& findings);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_FIELDS_H_
