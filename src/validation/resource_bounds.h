#ifndef PORTCULLIS_VALIDATION_RESOURCE_BOUNDS_H_
#define PORTCULLIS_VALIDATION_RESOURCE_BOUNDS_H_

// Checks the requests and limits of a new Pod as the admission plugins LimitRanger and
// ResourceQuota do. It covers only the rules that do not depend on what else runs in the namespace.
// The functions do no I/O.

#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "validation/validate.h"

namespace portcullis::validation {

// Appends an error for each `min`, `max` and `maxLimitRequestRatio` of the LimitRange that the Pod
// violates. Defaults must already have been applied to the Pod.
void CheckLimitRange(const doc::Value& pod, const doc::Value& range, base::Arena& arena,
                     std::vector<FieldError>& errors);

// Appends an error for each request or limit that the ResourceQuota counts and a container lacks.
// Quotas with scopes are skipped, and current usage is not checked.
void CheckQuota(const doc::Value& pod, const doc::Value& quota, base::Arena& arena,
                std::vector<FieldError>& errors);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_RESOURCE_BOUNDS_H_
