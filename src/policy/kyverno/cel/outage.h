#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_OUTAGE_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_OUTAGE_H_

// Keeps an unavailable image from hiding other violations of a ValidatingPolicy under
// `failurePolicy: Ignore` (docs/images.md, "Registry outages"). One request, one thread.

#include "absl/functional/function_ref.h"
#include "policy/common/context.h"
#include "policy/kyverno/cel/evaluate.h"
#include "policy/kyverno/cel/validating.h"

namespace portcullis::policy::kyverno {

// Calls `evaluate`, which runs `policy`. An error that an outage may have caused is replaced by any
// failure of the object's other images.
Evaluation EvaluateDespiteOutage(const ValidatingPolicy& policy, RequestContext& context,
                                 absl::FunctionRef<Evaluation(RequestContext&)> evaluate);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_OUTAGE_H_
