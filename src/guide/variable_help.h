#ifndef PORTCULLIS_GUIDE_VARIABLE_HELP_H_
#define PORTCULLIS_GUIDE_VARIABLE_HELP_H_

// Gives help for the usual mistakes in the `{{ }}` variables of classic policies
// (docs/variables.md). The functions are pure, and return an empty hint if they have no help.

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/hint.h"
#include "guide/members.h"

namespace portcullis::guide {

// Returns the help for a variable that the loader has rejected, because a key lacks its quotes or
// because it reads CEL's `object`.
base::Hint HelpForRefusedVariable(std::string_view source);

// Returns the help for a `name` at the root of an expression that is not among the `defined` ones.
base::Hint HelpForUndefinedName(std::string_view source, std::string_view name,
                                std::span<const std::string> defined,
                                const KnownVariables& variables);

// The absent key and the expression that a variable's error names. Both are views into the error.
struct AbsentKey {
  std::string_view key;
  std::string_view source;  // the variable's expression
  // True if the policy has `source` in this form. An error shows the values of nested variables, as
  // in `containers[0]` for `containers[{{ elementIndex }}]`, and a hint must not advise that form.
  bool is_as_written = false;
  // True if the policy compares the variable's value with a number, or by size.
  bool is_used_as_number = false;
  // True if the rule has such a comparison, which the value may reach through a context entry.
  bool may_be_used_as_number = false;
};
// Returns nothing if the error is not about an absent key.
std::optional<AbsentKey> AbsentKeyIn(std::string_view error);

// Returns the help for a variable that has read an absent key.
base::Hint HelpForAbsentKey(const AbsentKey& absent, const KnownVariables& variables);

// Returns the variable that gives an object's `name` or `namespace` on Pod controllers too.
std::string VariableForMetadata(std::string_view key);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_VARIABLE_HELP_H_
