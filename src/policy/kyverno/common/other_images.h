#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_OTHER_IMAGES_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_OTHER_IMAGES_H_

// Explains why an exception for one container does not apply, if that is because of the image. A
// mutation that rewrites images is the usual cause. One request, one thread.

#include <span>

#include "policy/common/context.h"
#include "policy/common/verdict.h"
#include "policy/kyverno/common/exception_scope.h"

namespace portcullis::policy::kyverno {

// Adds "namespace/name: reason" to `withheld` for each container that has the name which an
// exception gives, but another image. It adds nothing unless the caller wants failures explained.
void ExplainOtherImages(std::span<const ExceptionScope* const> exceptions,
                        const RequestContext& context, TextList& withheld);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_OTHER_IMAGES_H_
