#ifndef PORTCULLIS_ASSERT_CEL_EXPRESSIONS_H_
#define PORTCULLIS_ASSERT_CEL_EXPRESSIONS_H_

// The CEL expressions of an assertion tree, as Kyverno 1.20 writes them
// (docs/reference/test-files.md, "Checks"). Pure functions, thread-safe.

#include <string_view>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::assertion {

// Whether the text uses `object` or `bindings` as a variable. It need not be valid CEL: if a
// mistyped expression were read as JMESPath, both variables would be null without any error.
bool ReadsCelVariable(std::string_view text);

// `bindings` is a map. The result lives in `arena`.
base::Result<doc::Value> EvaluateCel(std::string_view text, const doc::Value& object,
                                     const doc::Value& bindings, base::Arena& arena);

}  // namespace portcullis::assertion

#endif  // PORTCULLIS_ASSERT_CEL_EXPRESSIONS_H_
