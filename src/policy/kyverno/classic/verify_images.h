#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_VERIFY_IMAGES_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_VERIFY_IMAGES_H_

// `verifyImages` rules (docs/spec/kyverno-classic.md 10): signatures, attestations and digests of
// container images, asked from the provider that ImageValidatingPolicies ask, too.

#include <memory>

#include "doc/value.h"
#include "policy/kyverno/classic/policy.h"
#include "policy/kyverno/classic/validate.h"

namespace portcullis::policy::kyverno::classic {

std::unique_ptr<const RuleBody> CompileVerifyImages(const model::Rule& rule,
                                                    CompileContext& compile);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_VERIFY_IMAGES_H_
