#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_VALIDATE_EXCEPTIONS_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_VALIDATE_EXCEPTIONS_H_

// The exceptions for which a `validate` rule is evaluated more than once: those for containers, and
// those that count as used only where they are needed. One request, one thread.

#include "policy/kyverno/classic/run.h"

namespace portcullis::policy::kyverno::classic {

// Whether the policy has such exceptions, or judges this update as a creation.
bool NeedsRepeatedValidation(const Policy& policy, const match::AdmissionRequest& request);

// As PolicyRun::Evaluate for RuleKind::kValidate.
void ValidateRepeatedly(const Policy& policy, Context& variables, RequestContext& context,
                        RuleAnswers& out, absl::FunctionRef<bool(const Rule&)> only);

// Runs the body of a rule that applies to the request of `whole`, but not on the exempt containers.
void CheckWithoutContainers(RuleRun& whole, CheckedRequest rest, RuleResults& out);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_VALIDATE_EXCEPTIONS_H_
