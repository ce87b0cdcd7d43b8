#ifndef PORTCULLIS_GUIDE_VARIABLE_HELP_H_
#define PORTCULLIS_GUIDE_VARIABLE_HELP_H_

// Remedies for the usual mistakes in the `{{ }}` variables of classic policies
// (docs/variables.md). Each function returns an empty string if it has none. Pure.

#include <span>
#include <string>
#include <string_view>

#include "schema/schema.h"

namespace portcullis::guide {

// For an expression that a policy may not have: a key that lacks its quotes, or CEL's `object`.
std::string HelpForRefusedVariable(std::string_view source);

// For a `name` at the root of an expression that is not among the `defined` ones.
std::string HelpForUndefinedName(std::string_view source, std::string_view name,
                                 std::span<const std::string> defined);

// For the error of a variable that has read an absent key. `kind` is that of the request's object,
// or null if it is unknown.
std::string HelpForAbsentKey(std::string_view error, const schema::Kind* kind);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_VARIABLE_HELP_H_
