#ifndef PORTCULLIS_MISTAKES_UNDEFINED_NAMES_H_
#define PORTCULLIS_MISTAKES_UNDEFINED_NAMES_H_

// Finds names in the JMESPath expressions of classic policies that nothing defines, such as the
// default in `{{ request.namespace || "none" }}`. They have no value, so a condition that reads one
// can silently never hold. Pure functions.

#include <span>

#include "base/error.h"
#include "doc/value.h"
#include "input/document.h"

namespace portcullis::mistakes {

// For a ClusterPolicy, a Policy or a cleanup policy.
base::ErrorList FindUndefinedNames(const input::Document& policy);
// For the conditions of a classic exception, which can read the `context` of its `policies`.
base::ErrorList FindUndefinedNamesOfConditions(const input::Document& exception,
                                               std::span<const doc::Value> policies);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_UNDEFINED_NAMES_H_
