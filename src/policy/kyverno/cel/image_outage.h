#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_IMAGE_OUTAGE_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_IMAGE_OUTAGE_H_

// Keeps one unavailable image from hiding the other violations of a ValidatingPolicy under
// `failurePolicy: Ignore` (docs/images.md, "Registry outages"). One request, one thread.

#include <cstddef>

#include "absl/functional/function_ref.h"
#include "policy/common/context.h"
#include "policy/kyverno/cel/evaluate.h"

namespace portcullis::policy::kyverno {

// Calls `evaluate`, which runs a policy with that many `validations`. If image metadata was missing
// and the result is an error, it is replaced by any failure of the later validations or of the
// object's other images. Needs `providers.kyverno`.
Evaluation EvaluateDespiteOutage(RequestContext& context, std::size_t validations,
                                 absl::FunctionRef<Evaluation(RequestContext&)> evaluate);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_IMAGE_OUTAGE_H_
