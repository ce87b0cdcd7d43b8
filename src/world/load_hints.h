#ifndef PORTCULLIS_WORLD_LOAD_HINTS_H_
#define PORTCULLIS_WORLD_LOAD_HINTS_H_

// Hints for errors that come up while policies are loaded. Pure functions.

#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "input/document.h"

namespace portcullis::world {

// For a binding or exception whose policy `name` was not found. `policies` are the names of those
// of all kinds. Empty if none is similar.
std::string HintForMissingPolicy(const input::Document& referrer, std::string_view name,
                                 const std::vector<std::string>& policies);

// Advises quotes if the error is about a field such as `expression: !has(object.spec.hostPID)`, or
// about one with a variable such as `{{ labels.cost-center }}`.
void AddHintForMissingQuotes(const input::Document& document, base::Error& error);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_LOAD_HINTS_H_
