#ifndef PORTCULLIS_GUIDE_VARIABLE_HELP_H_
#define PORTCULLIS_GUIDE_VARIABLE_HELP_H_

// Remedies for the usual mistakes in the `{{ }}` variables of classic policies
// (docs/variables.md). Each function returns an empty string if it has none. Pure.

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "guide/members.h"

namespace portcullis::guide {

// For an expression that a policy may not have: a key that lacks its quotes, or CEL's `object`.
std::string HelpForRefusedVariable(std::string_view source);

// Returns the help for a `name` at the root of an expression that is not among the `defined` ones.
std::string HelpForUndefinedName(std::string_view source, std::string_view name,
                                 std::span<const std::string> defined,
                                 const KnownVariables& variables);

// What the error of a variable says about an absent key. Both members are views into the error.
struct AbsentKey {
  std::string_view key;
  std::string_view source;  // the variable's expression
};
// Returns nothing if the error is not about an absent key.
std::optional<AbsentKey> AbsentKeyIn(std::string_view error);

// Returns the help for a variable that has read an absent key.
std::string HelpForAbsentKey(const AbsentKey& absent, const KnownVariables& variables);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_VARIABLE_HELP_H_
