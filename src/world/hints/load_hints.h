#ifndef PORTCULLIS_WORLD_HINTS_LOAD_HINTS_H_
#define PORTCULLIS_WORLD_HINTS_LOAD_HINTS_H_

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

// Sets the error's hint if the field that the error is about has one of these mistakes:
// - Its value starts with `!` and has no quotes, so YAML reads the first word as a tag.
// - A variable has a key that needs quotes, as in `{{ labels.cost-center }}`.
// - A variable reads `object` or `oldObject` without `request.` before it.
void AddHintForMissingQuotes(const input::Document& document, base::Error& error);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_HINTS_LOAD_HINTS_H_
