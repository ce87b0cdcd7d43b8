#ifndef PORTCULLIS_MISTAKES_UNDEFINED_NAMES_H_
#define PORTCULLIS_MISTAKES_UNDEFINED_NAMES_H_

// Finds names in the JMESPath expressions of classic policies that nothing defines, such as the
// default in `{{ request.namespace || "none" }}`. Such a name has no value, so a condition that
// reads it can silently never hold. The functions are pure.

#include <span>

#include "base/error.h"
#include "doc/path.h"
#include "doc/value.h"
#include "guide/members.h"
#include "input/document.h"

namespace portcullis::mistakes {

// Returns the warnings for the rule at the path `part`, or for the spec of a cleanup policy.
// `object` describes the objects that it matches.
base::ErrorList FindUndefinedNames(const input::Document& policy, const doc::Path& part,
                                   const guide::Members& object);
// Returns the warnings for the conditions of a classic exception, which can read the `context` of
// its `policies`.
base::ErrorList FindUndefinedNamesOfConditions(const input::Document& exception,
                                               std::span<const doc::Value> policies,
                                               const guide::Members& object);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_UNDEFINED_NAMES_H_
