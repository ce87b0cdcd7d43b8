#ifndef PORTCULLIS_WORLD_LOAD_HINTS_H_
#define PORTCULLIS_WORLD_LOAD_HINTS_H_

// Hints for errors that come up while policies are loaded. Pure functions.

#include <string>

#include "base/error.h"
#include "doc/path.h"
#include "input/document.h"
#include "world/policy_sources.h"

namespace portcullis::world {

// For a binding or exception whose policy was not found. `path` leads to the name or the kind that
// it gives for that policy. Empty if no policy is similar.
std::string HintForMissingPolicy(const input::Document& referrer, doc::Path path,
                                 const PolicySources& sources);

// Advises quotes if the error is about a field such as `expression: !has(object.spec.hostPID)`, or
// about one with a variable such as `{{ labels.cost-center }}`. It also corrects `{{ object }}`.
void AddHintForMissingQuotes(const input::Document& document, base::Error& error);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_LOAD_HINTS_H_
