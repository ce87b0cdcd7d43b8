#ifndef PORTCULLIS_WORLD_LOAD_HINTS_H_
#define PORTCULLIS_WORLD_LOAD_HINTS_H_

// Gives hints for errors that occur while policies are loaded. The functions have no side effects.

#include <string>

#include "base/error.h"
#include "doc/path.h"
#include "input/document.h"
#include "world/policy_sources.h"

namespace portcullis::world {

// Returns a hint for a binding or exception whose policy was not found, or an empty string if no
// policy is similar. `path` is the field of `referrer` that holds the policy's name or kind.
std::string HintForMissingPolicy(const input::Document& referrer, doc::Path path,
                                 const PolicySources& sources);

// Adds a hint to use quotes if the error is about a field such as `expression:
// !has(object.spec.hostPID)`, or about a variable such as `{{ labels.cost-center }}`. It also
// suggests a correction for `{{ object }}`.
void AddHintForMissingQuotes(const input::Document& document, base::Error& error);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_LOAD_HINTS_H_
