#ifndef PORTCULLIS_CEL_SYNTAX_KEY_SELECTION_H_
#define PORTCULLIS_CEL_SYNTAX_KEY_SELECTION_H_

// Recognises the selection of a constant key in CEL: `a.b`, `a.?b`, `a['b']` or `a[?'b']`. The
// function is pure.

#include <optional>
#include <string_view>

#include "cel/syntax/ast.h"

namespace portcullis::cel {

struct KeySelection {
  ExprId operand = kNoExpr;
  std::string_view key;
};

inline std::optional<KeySelection> KeySelectionOf(const Ast& ast, const Expr& node) {
  if (node.kind == ExprKind::kSelect) return KeySelection{node.target, node.name};
  if (node.kind != ExprKind::kCall || node.count != 2 ||
      (node.name != "_?._" && node.name != "_[_]" && node.name != "_[?_]"))
    return std::nullopt;
  const Expr& key = ast.node(ast.children(node)[1].expr);
  if (key.kind != ExprKind::kConst || !key.value.is_string()) return std::nullopt;
  return KeySelection{ast.children(node)[0].expr, key.value.as_string()};
}

}  // namespace portcullis::cel

#endif  // PORTCULLIS_CEL_SYNTAX_KEY_SELECTION_H_
