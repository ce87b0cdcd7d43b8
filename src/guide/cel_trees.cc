#include "guide/cel_trees.h"

#include "cel/syntax/parser.h"
#include "go/text.h"

namespace portcullis::guide {
namespace {

std::string WithoutLineBreaks(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    const std::string_view words = go::TrimSpace(line);
    if (!words.empty() && !words.starts_with("//"))
      out.append(out.empty() ? "" : " ").append(words);
  }
  return out;
}

}  // namespace

bool ParseAnyCel(std::string_view source, cel::Ast& ast) {
  return cel::ParseAny(source, ast, cel::Macros::kKyverno);
}

std::optional<std::string_view> TextOfNode(const cel::Ast& ast, cel::ExprId id) {
  const cel::Expr& node = ast.node(id);
  if (node.kind != cel::ExprKind::kConst || !node.value.is_string()) return std::nullopt;
  return node.value.as_string();
}

std::string PathOfNode(const cel::Ast& ast, cel::ExprId id) {
  const cel::Expr& node = ast.node(id);
  if (node.kind == cel::ExprKind::kIdent) return std::string(node.name);
  std::string parent;
  std::string_view name = node.name;
  if (node.kind == cel::ExprKind::kSelect) {
    parent = PathOfNode(ast, node.target);
  } else if (node.kind == cel::ExprKind::kCall && node.name == "_?._") {
    parent = PathOfNode(ast, ast.children(node)[0].expr);
    name = TextOfNode(ast, ast.children(node)[1].expr).value_or("");
  }
  return parent.empty() ? parent : parent + "." + std::string(name);
}

cel::ExprId FindPath(const cel::Ast& ast, std::string_view path) {
  for (cel::ExprId id = 1; id < ast.size(); ++id) {
    if (PathOfNode(ast, id) == path) return id;
  }
  return cel::kNoExpr;
}

std::vector<cel::ExprId> OperandsOf(const cel::Ast& ast, cel::ExprId id, std::string_view name) {
  const cel::Expr& node = ast.node(id);
  if (node.kind != cel::ExprKind::kCall || node.name != name) return {id};
  std::vector<cel::ExprId> out;
  for (const cel::Child& child : ast.children(node)) {
    for (const cel::ExprId operand : OperandsOf(ast, child.expr, name)) out.push_back(operand);
  }
  return out;
}

std::string OptionalRead(std::string root, std::span<const std::string> steps, std::size_t latest) {
  const auto is_present = [](const std::string& step) {
    return step == ".object" || step == ".oldObject" || step == ".spec" || step == ".metadata" ||
           step == ".template" || step == ".jobTemplate";
  };
  std::size_t optional = root == "variables" && latest != 0 ? 1 : 0;
  while (optional < latest && is_present(steps[optional])) ++optional;
  for (std::size_t i = 0; i < steps.size(); ++i)
    root += i == optional ? std::string(steps[i]).insert(1, "?") : steps[i];
  return root;
}

std::string CelString(std::string_view text) {
  std::string out = "'";
  for (const char c : text) {
    if (c == '\'' || c == '\\' || c == '\n') out += '\\';
    out += c == '\n' ? 'n' : c;
  }
  return out + "'";
}

std::string Corrected(const cel::Ast& ast, cel::ExprId id, const std::string& text) {
  constexpr std::size_t kLongest = 240;
  const cel::Expr& node = ast.node(id);
  if (node.begin == node.end) return text;
  const std::string whole =
      WithoutLineBreaks(ast.source.substr(0, node.begin) + text + ast.source.substr(node.end));
  cel::Ast again;
  return whole.size() <= kLongest && ParseAnyCel(whole, again) ? whole : text;
}

std::string OneLineOf(const cel::Ast& ast, cel::ExprId id) {
  return WithoutLineBreaks(cel::Unparse(ast, id));
}

}  // namespace portcullis::guide
