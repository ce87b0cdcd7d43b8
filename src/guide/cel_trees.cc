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
  return whole.size() <= kLongest && cel::ParseWithAllMacros(whole, again) ? whole : text;
}

std::string OneLineOf(const cel::Ast& ast, cel::ExprId id) {
  return WithoutLineBreaks(cel::Unparse(ast, id));
}

}  // namespace portcullis::guide
