#ifndef PORTCULLIS_GUIDE_CEL_TREES_H_
#define PORTCULLIS_GUIDE_CEL_TREES_H_

// What the hints for CEL ask of a syntax tree. Pure functions, thread-safe.

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cel/syntax/ast.h"

namespace portcullis::guide {

// Parses with the macros of all environments.
bool ParseAnyCel(std::string_view source, cel::Ast& ast);

// "object.metadata.name" for a chain of selections on a variable, optional ones too. Otherwise
// empty.
std::string PathOfNode(const cel::Ast& ast, cel::ExprId id);
// The first node with this path, or kNoExpr.
cel::ExprId FindPath(const cel::Ast& ast, std::string_view path);

// The text of a string constant.
std::optional<std::string_view> TextOfNode(const cel::Ast& ast, cel::ExprId id);

// Returns the operands of a chain of one operator, such as the `_+_` of `a + b + c`. Any other node
// is its own only operand.
std::vector<cel::ExprId> OperandsOf(const cel::Ast& ast, cel::ExprId id, std::string_view name);

// Returns `root` and its `steps`, such as `.spec` or `['team']`, as a read that gives an optional
// value. CEL makes each step after an optional one optional too, so only one step gets a `?`. That
// is the first step which objects usually can lack, but no later one than `steps[latest]`.
std::string OptionalRead(std::string root, std::span<const std::string> steps, std::size_t latest);

// A string as CEL source, in single quotes.
std::string CelString(std::string_view text);

// The expression on one line, with `text` in place of a node. Only `text` if that gets too long.
std::string Corrected(const cel::Ast& ast, cel::ExprId id, const std::string& text);
// The source of a node on one line.
std::string OneLineOf(const cel::Ast& ast, cel::ExprId id);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_CEL_TREES_H_
