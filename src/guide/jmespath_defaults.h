#ifndef PORTCULLIS_GUIDE_JMESPATH_DEFAULTS_H_
#define PORTCULLIS_GUIDE_JMESPATH_DEFAULTS_H_

// Decides how a JMESPath expression should give a field a default (docs/variables.md). `||` also
// replaces `false`, so a field that may be `false` needs `not_null`. A string keeps `||`, because
// `not_null` would not replace an empty one. All functions are pure.

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/hint.h"
#include "doc/path.h"
#include "doc/value.h"
#include "guide/members.h"

namespace portcullis::guide {

// Returns the variables with a known schema that an expression at `path` of a classic policy can
// read: the request's `object`, the `element` of the innermost loop, and ConfigMaps in `context`.
KnownVariables VariablesAt(const doc::Value& policy, doc::PathView path, const Members& object);

// Stands for a default that only the author can choose. It is no JMESPath, so a policy that still
// has it does not load.
inline constexpr std::string_view kDefaultPlaceholder = "<DEFAULT>";

// Returns true if the schemas show that the field is a number or a quantity.
bool IsNumericField(std::string_view field, const KnownVariables& variables);
// Returns true if the schemas show that the field is a string or a boolean.
bool IsTextOrBooleanField(std::string_view field, const KnownVariables& variables);

// Returns an expression that reads `field`, and gives a default if the field is absent. No default
// is neutral for a number, because '' fails every comparison of size. So the default is the
// placeholder if the field is numeric, or if `is_used_as_number`.
std::string WithDefault(std::string_view field, const KnownVariables& variables,
                        bool is_used_as_number);

// Returns the operands of the `a || b || c` that directly contains the token at the byte `offset`.
// They are views into `source`. There are fewer than two if the token is not in such an expression.
std::vector<std::string_view> OrOperandsAt(std::string_view source, std::size_t offset);

// Returns the advice to use `not_null` instead of `FIELDS || fallback`. Returns an empty hint if
// `||` is right, because none of the fields can be `false`.
base::Hint AdviceToKeepFalse(std::span<const std::string_view> fields, std::string_view fallback,
                             const KnownVariables& variables);

// Returns true if two operands of `||` are fields with the same last key that may be `false`, such
// as a container's `runAsNonRoot` and its Pod's. The second is then a fallback, and no logical OR.
// Fields without a schema count only if `is_used_as_boolean`.
bool HasBooleanFallback(std::span<const std::string_view> operands, const KnownVariables& variables,
                        bool is_used_as_boolean);

// Returns the advice to write `not_null` with these operands.
base::Hint AdviceToWriteNotNull(std::span<const std::string_view> operands);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_JMESPATH_DEFAULTS_H_
