#ifndef PORTCULLIS_GUIDE_CEL_TREES_H_
#define PORTCULLIS_GUIDE_CEL_TREES_H_

// Helpers that read and rewrite CEL syntax trees for the hints. No verdict may depend on them;
// cel/syntax/access.h has the helpers for that. They are pure and thread-safe.

#include <cstddef>

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cel/syntax/ast.h"

namespace portcullis::guide {

// Returns the operands of a chain of one operator, such as the `_+_` of `a + b + c`. Any other node
// is its own only operand.
std::vector<cel::ExprId> OperandsOf(const cel::Ast& ast, cel::ExprId id, std::string_view name);

// Returns `root` and its `steps`, such as `.spec` or `['team']`, as a read that gives an optional
// value. CEL makes each step after an optional one optional too, so only one step gets a `?`. That
// is the first step which objects usually can lack, but no later one than `steps[latest]`.
std::string OptionalRead(std::string root, std::span<const std::string> steps, std::size_t latest);

// Returns the text as a CEL string literal, in single quotes.
std::string CelString(std::string_view text);

// Returns the whole expression on one line, with `text` in place of the node `id`. Returns only
// `text` if the result would be too long or would not parse.
std::string Corrected(const cel::Ast& ast, cel::ExprId id, const std::string& text);
// Returns the source of a node on one line.
std::string OneLineOf(const cel::Ast& ast, cel::ExprId id);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_CEL_TREES_H_
