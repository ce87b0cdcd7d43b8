#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_VALIDATE_EXCEPTIONS_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_VALIDATE_EXCEPTIONS_H_

// Handles the exceptions for which a `validate` rule is evaluated more than once. These are
// exceptions for individual containers, and exceptions that count as used only if the object would
// fail without them. Each call handles one request on one thread.

#include "policy/kyverno/classic/run.h"

namespace portcullis::policy::kyverno::classic {

// Returns true if the policy has exceptions that need repeated evaluation, or must validate this
// update as if it were a creation.
bool NeedsRepeatedValidation(const Policy& policy, const match::AdmissionRequest& request);

// Works like PolicyRun::Evaluate for RuleKind::kValidate, but evaluates each rule as often as its
// exceptions require.
void ValidateRepeatedly(const Policy& policy, Context& variables, RequestContext& context,
                        RuleAnswers& out, absl::FunctionRef<bool(const Rule&)> only);

// Runs a rule's checks without the exempt containers. The caller has already found that the rule
// applies to the full request in `whole`.
void CheckWithoutContainers(RuleRun& whole, CheckedRequest rest, RuleResults& out);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_VALIDATE_EXCEPTIONS_H_
