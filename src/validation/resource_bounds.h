#ifndef PORTCULLIS_VALIDATION_RESOURCE_BOUNDS_H_
#define PORTCULLIS_VALIDATION_RESOURCE_BOUNDS_H_

// What the plug-ins LimitRanger and ResourceQuota demand of the requests and limits of a new Pod,
// whatever else runs in its namespace. Pure functions.

#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "validation/validate.h"

namespace portcullis::validation {

// Appends an error for each `min`, `max` and `maxLimitRequestRatio` that the Pod violates. The Pod
// has its defaults already.
void CheckLimitRange(const doc::Value& pod, const doc::Value& range, base::Arena& arena,
                     std::vector<FieldError>& errors);

// Appends an error for each request or limit that the quota counts and a container lacks. A quota
// with scopes is not checked, and neither is the usage.
void CheckQuota(const doc::Value& pod, const doc::Value& quota, base::Arena& arena,
                std::vector<FieldError>& errors);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_RESOURCE_BOUNDS_H_
