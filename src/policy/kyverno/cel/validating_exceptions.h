#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_VALIDATING_EXCEPTIONS_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_VALIDATING_EXCEPTIONS_H_

// Evaluates a ValidatingPolicy while applying its exceptions for individual containers. Each call
// handles one request on one thread.

#include "absl/functional/function_ref.h"
#include "policy/kyverno/cel/evaluate.h"
#include "policy/kyverno/common/exempt_containers.h"

namespace portcullis::policy::kyverno {

// `evaluate` runs the policy on a request, as RuleEvaluator describes.
Evaluation EvaluateWithoutContainers(
    const PolicyCommon& policy, RequestContext& context,
    absl::FunctionRef<Evaluation(RequestContext&, const LeaveOutContainers*)> evaluate);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_VALIDATING_EXCEPTIONS_H_
