#ifndef PORTCULLIS_MISTAKES_DEBUG_CONTAINERS_H_
#define PORTCULLIS_MISTAKES_DEBUG_CONTAINERS_H_

// Finds a CEL or native policy that checks ephemeral containers, but never gets the request that
// adds one (docs/policies.md, "What a rule for Pods does not see"). The function is pure.

#include <optional>

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::mistakes {

// Returns a warning with a field path, but no source location. Its hint has the resource rule that
// is missing.
std::optional<base::Error> FindUnseenDebugContainers(const doc::Value& policy);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_DEBUG_CONTAINERS_H_
