#ifndef PORTCULLIS_ASSERT_CEL_EXPRESSIONS_H_
#define PORTCULLIS_ASSERT_CEL_EXPRESSIONS_H_

// Evaluates the CEL expressions in an assertion tree, in the syntax of Kyverno 1.20
// (docs/reference/test-files.md, "Checks"). The functions are pure and thread-safe.

#include <string_view>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::assertion {

// Returns true if the text uses `object` or `bindings` as a variable, even if it is not valid CEL.
// If a mistyped CEL expression were read as JMESPath instead, both variables would be null without
// any error.
bool ReadsCelVariable(std::string_view text);

// Evaluates the expression with the variables `object` and `bindings`, which must be a map. The
// result lives in `arena`.
base::Result<doc::Value> EvaluateCel(std::string_view text, const doc::Value& object,
                                     const doc::Value& bindings, base::Arena& arena);

}  // namespace portcullis::assertion

#endif  // PORTCULLIS_ASSERT_CEL_EXPRESSIONS_H_
