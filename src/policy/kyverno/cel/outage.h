#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_OUTAGE_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_OUTAGE_H_

// Keeps an unavailable image from hiding other violations of a ValidatingPolicy under
// `failurePolicy: Ignore` (docs/images.md, "Registry outages"). Each call handles one request on
// one thread.

#include "absl/functional/function_ref.h"
#include "policy/common/context.h"
#include "policy/kyverno/cel/evaluate.h"
#include "policy/kyverno/cel/validating.h"

namespace portcullis::policy::kyverno {

// Calls `evaluate`, which runs `policy`. Under `failurePolicy: Ignore`, if that gives an error that
// a registry outage may have caused, the policy runs again with another image of the object in
// place of the unavailable ones. A failure of that run replaces the error.
Evaluation EvaluateDespiteOutage(const ValidatingPolicy& policy, RequestContext& context,
                                 absl::FunctionRef<Evaluation(RequestContext&)> evaluate);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_OUTAGE_H_
