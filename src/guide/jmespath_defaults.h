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

#include "doc/path.h"
#include "doc/value.h"
#include "guide/members.h"

namespace portcullis::guide {

// Returns the variables with a known schema that an expression at `path` of a classic policy can
// read: the request's `object`, the `element` of the innermost loop, and ConfigMaps in `context`.
KnownVariables VariablesAt(const doc::Value& policy, doc::PathView path, const Members& object);

// Returns an expression that reads `field`, and gives a neutral default if the field is absent.
std::string WithNeutralDefault(std::string_view field, const KnownVariables& variables);

// Returns the operands of the `a || b || c` that directly contains the token at the byte `offset`.
// They are views into `source`. There are fewer than two if the token is not in such an expression.
std::vector<std::string_view> OrOperandsAt(std::string_view source, std::size_t offset);

// Returns the advice to use `not_null` instead of `FIELDS || fallback`. Returns an empty string if
// `||` is right, because none of the fields can be `false`.
std::string AdviceToKeepFalse(std::span<const std::string_view> fields, std::string_view fallback,
                              const KnownVariables& variables);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_JMESPATH_DEFAULTS_H_
