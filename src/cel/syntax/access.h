#ifndef PORTCULLIS_CEL_SYNTAX_ACCESS_H_
#define PORTCULLIS_CEL_SYNTAX_ACCESS_H_

// Recognises the access to a member, which CEL spells `a.b`, `a.?b`, `a[k]`, `a[?k]` or `has(a.b)`.
// Code outside src/cel asks AccessOf, and then chooses which of these spellings it accepts:
//
//   if (const auto access = cel::AccessOf(ast, node); access && access->key == "kind") ...
//
// Verdicts and stored digests depend on these functions. They are pure and thread-safe.

#include <optional>
#include <string>
#include <string_view>

#include "cel/syntax/ast.h"

namespace portcullis::cel {

struct Access {
  ExprId owner = kNoExpr;               // the value whose member is read
  std::optional<std::string_view> key;  // the member's name, unless it is computed
  ExprId index = kNoExpr;               // the expression in brackets, if there is one
  bool is_optional = false;             // true for `a.?b` and `a[?k]`
  bool is_test = false;                 // true for `has(a.b)`

  bool is_index() const { return index != kNoExpr; }
  // Returns true for `a[k]`, which fails if the member is absent.
  bool is_required_index() const { return is_index() && !is_optional; }
};

// Returns nothing if the node is no access to a member.
std::optional<Access> AccessOf(const Ast& ast, const Expr& node);

// Returns the text of a string constant, or nothing for any other node.
std::optional<std::string_view> TextOfNode(const Ast& ast, ExprId id);

// Returns a path such as "object.metadata.name" if the node is a chain of plain or optional
// selections on a variable. Otherwise it returns an empty string, as it does for brackets.
std::string PathOfNode(const Ast& ast, ExprId id);

// Returns the first node that reads `path`, such as "images.containers", in any spelling. It
// returns kNoExpr if there is none.
ExprId FindPath(const Ast& ast, std::string_view path);

}  // namespace portcullis::cel

#endif  // PORTCULLIS_CEL_SYNTAX_ACCESS_H_
