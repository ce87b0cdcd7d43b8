#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_OTHER_IMAGES_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_OTHER_IMAGES_H_

// Explains that a container exception does not apply because the container has another image. The
// usual cause is a mutation that rewrites images. Each call handles one request on one thread.

#include <span>

#include "policy/common/context.h"
#include "policy/common/verdict.h"
#include "policy/kyverno/common/exception_scope.h"

namespace portcullis::policy::kyverno {

// Adds "namespace/name: reason" to `withheld` for each container that an exception is meant for,
// but whose image does not match.
void ExplainOtherImages(std::span<const ExceptionScope* const> exceptions,
                        const RequestContext& context, WithheldList& withheld);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_OTHER_IMAGES_H_
