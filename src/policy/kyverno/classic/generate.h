#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_GENERATE_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_GENERATE_H_

// `generate` rules (docs/spec/kyverno-classic.md 9): objects that are made when their trigger is
// written, from data in the policy or as copies of other objects.

#include <memory>

#include "doc/value.h"
#include "policy/kyverno/classic/policy.h"
#include "policy/kyverno/classic/validate.h"

namespace portcullis::policy::kyverno::classic {

std::unique_ptr<const RuleBody> CompileGenerate(const model::Rule& rule, CompileContext& compile);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_GENERATE_H_
