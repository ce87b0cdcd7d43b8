// Maps the nodes that the parser makes for each spelling of a member access to one description.

#include "cel/syntax/access.h"

namespace portcullis::cel {
namespace {

bool ReadsPath(const Ast& ast, ExprId id, std::string_view path) {
  const Expr& node = ast.node(id);
  const std::size_t dot = path.rfind('.');
  if (dot == std::string_view::npos) return node.kind == ExprKind::kIdent && node.name == path;
  const std::optional<Access> access = AccessOf(ast, node);
  return access && access->key == path.substr(dot + 1) &&
         ReadsPath(ast, access->owner, path.substr(0, dot));
}

}  // namespace

std::optional<Access> AccessOf(const Ast& ast, const Expr& node) {
  if (node.kind == ExprKind::kSelect)
    return Access{.owner = node.target, .key = node.name, .is_test = node.test_only};
  if (node.kind != ExprKind::kCall || node.count != 2) return std::nullopt;
  const bool is_index = node.name == "_[_]" || node.name == "_[?_]";
  if (!is_index && node.name != "_?._") return std::nullopt;
  const auto operands = ast.children(node);
  return Access{.owner = operands[0].expr,
                .key = TextOfNode(ast, operands[1].expr),
                .index = is_index ? operands[1].expr : kNoExpr,
                .is_optional = node.name != "_[_]"};
}

std::optional<std::string_view> TextOfNode(const Ast& ast, ExprId id) {
  const Expr& node = ast.node(id);
  if (node.kind != ExprKind::kConst || !node.value.is_string()) return std::nullopt;
  return node.value.as_string();
}

std::string PathOfNode(const Ast& ast, ExprId id) {
  const Expr& node = ast.node(id);
  if (node.kind == ExprKind::kIdent) return std::string(node.name);
  const std::optional<Access> access = AccessOf(ast, node);
  if (!access || access->is_index()) return {};
  const std::string owner = PathOfNode(ast, access->owner);
  return owner.empty() ? owner : owner + "." + std::string(access->key.value_or(""));
}

ExprId FindPath(const Ast& ast, std::string_view path) {
  for (ExprId id = 1; id < ast.size(); ++id) {
    if (ReadsPath(ast, id, path)) return id;
  }
  return kNoExpr;
}

}  // namespace portcullis::cel
