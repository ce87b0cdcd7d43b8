#include "mistakes/null_objects.h"

#include <algorithm>
#include <vector>

#include "base/join.h"
#include "cel/syntax/access.h"
#include "cel/syntax/parser.h"
#include "guide/cel_trees.h"

namespace portcullis::mistakes {

void NullObjectReads::Declare(std::string_view name, std::string_view source) {
  variables_["variables." + std::string(name)] = OfSource(source);
}

bool NullObjectReads::MayExclude(std::string_view source) const {
  const Known::Is is = OfSource(source).is;
  return is == Known::Is::kFalse || is == Known::Is::kGuard;
}

std::optional<std::uint32_t> NullObjectReads::Find(std::string_view source) const {
  const Known known = OfSource(source);
  if (known.is != Known::Is::kFailure) return std::nullopt;
  return known.position;
}

NullObjectReads::Guarded NullObjectReads::Guard(const cel::Ast& ast) const {
  const auto with_guard = [&](cel::ExprId id) {
    return "request.operation == '" + std::string(operation_) + "' || (" +
           guide::OneLineOf(ast, id) + ")";
  };
  const auto fails = [&](cel::ExprId id) { return Of(ast, id).is == Known::Is::kFailure; };
  const std::vector<cel::ExprId> operands = guide::OperandsOf(ast, ast.root, "_&&_");
  if (std::ranges::all_of(operands, fails)) return {with_guard(ast.root)};
  const auto text_of = [&](cel::ExprId id) {
    return "(" + (fails(id) ? with_guard(id) : guide::OneLineOf(ast, id)) + ")";
  };
  return {base::Join(operands, " && ", text_of), /*is_whole=*/false};
}

NullObjectReads::Known NullObjectReads::OfSource(std::string_view source) const {
  cel::Ast ast;
  return cel::ParseWithAllMacros(source, ast) ? Of(ast, ast.root) : Known();
}

// Returns what is known of an expression that needs both `a` and `b`. It fails if either fails.
NullObjectReads::Known NullObjectReads::Both(Known a, Known b) {
  using enum Known::Is;
  if (a.is == kFailure) return a;
  if (b.is == kFailure) return b;
  return {a.is == kAnything && b.is == kAnything ? kAnything : kGuard};
}

// Evaluates the node as far as possible. The recursion is safe, because the parser limits the depth
// of trees.
NullObjectReads::Known NullObjectReads::Of(const cel::Ast& ast, cel::ExprId id) const {
  using enum Known::Is;
  const cel::Expr& node = ast.node(id);
  if (node.kind == cel::ExprKind::kIdent) return {node.name == absent_ ? kAbsent : kAnything};
  if (node.kind == cel::ExprKind::kSelect) return OfSelection(ast, id);
  if (node.kind == cel::ExprKind::kCall) return OfCall(ast, node);
  if (node.kind == cel::ExprKind::kComprehension) {
    const cel::Comprehension& loop = ast.comprehension(node);
    const Known outside = Both(Of(ast, loop.range), Of(ast, loop.init));
    if (outside.is != kAnything) return outside;
    if (loop.iter_var == absent_ || loop.iter_var2 == absent_) return {};
    return Both(Of(ast, loop.step), Of(ast, loop.result));
  }
  Known out;
  for (const cel::Child& child : ast.children(node)) out = Both(out, Of(ast, child.expr));
  return out;
}

NullObjectReads::Known NullObjectReads::OfSelection(const cel::Ast& ast, cel::ExprId id) const {
  using enum Known::Is;
  const cel::Expr& node = ast.node(id);
  const std::string path = cel::PathOfNode(ast, id);
  if (path == "request.operation") return {kOperation};
  if (path == "request." + std::string(absent_)) return {node.test_only ? kGuard : kAbsent};
  if (const auto variable = variables_.find(path); variable != variables_.end())
    return {variable->second.is, node.position};
  const Known target = Of(ast, node.target);
  if (target.is != kAbsent) return Both(target, {});
  return node.test_only ? Known{kFalse} : Known{kFailure, node.position};
}

// Returns whether the null object or the operation in `a` equals the constant `b`. Returns nothing
// if that cannot be decided.
std::optional<bool> NullObjectReads::Equal(const cel::Ast& ast, Known::Is a, cel::ExprId b) const {
  const cel::Expr& constant = ast.node(b);
  if (constant.kind != cel::ExprKind::kConst) return std::nullopt;
  if (a == Known::Is::kAbsent) return constant.value.is_null();
  if (a == Known::Is::kOperation) return cel::TextOfNode(ast, b) == operation_;
  return std::nullopt;
}

NullObjectReads::Known NullObjectReads::OfCall(const cel::Ast& ast, const cel::Expr& node) const {
  using enum Known::Is;
  const auto parts = ast.children(node);
  std::vector<Known> values;
  for (const cel::Child& part : parts) values.push_back(Of(ast, part.expr));
  const auto has = [&](Known::Is is) { return std::ranges::count(values, is, &Known::is) != 0; };
  const auto truth = [](bool value) { return Known{value ? kTrue : kFalse}; };
  if (node.name == "_&&_" || node.name == "_||_") {
    const bool is_or = node.name == "_||_";
    if (has(truth(is_or).is)) return truth(is_or);
    if (has(kGuard)) return {kGuard};
    std::erase_if(values, [&](Known value) { return value.is == truth(!is_or).is; });
    if (values.empty()) return truth(!is_or);
  } else if (node.name == "_?_:_") {
    if (values[0].is == kTrue || values[0].is == kFalse)
      return values[values[0].is == kTrue ? 1 : 2];
    if (values[0].is != kAnything) return values[0];
  } else if (node.name == "!_" && (has(kTrue) || has(kFalse))) {
    return truth(has(kFalse));
  } else if (node.name == "dyn" && values.size() == 1) {
    return values[0];
  } else if (cel::AccessOf(ast, node).value_or(cel::Access()).is_required_index() &&
             values[0].is == kAbsent) {
    return {kFailure, node.position};
  } else if (node.name == "_==_" || node.name == "_!=_") {
    std::optional<bool> equal = Equal(ast, values[0].is, parts[1].expr);
    if (!equal) equal = Equal(ast, values[1].is, parts[0].expr);
    if (equal) return truth(*equal == (node.name == "_==_"));
  }
  Known out = node.target == cel::kNoExpr ? Known() : Both(Of(ast, node.target), {});
  for (const Known value : values) out = Both(out, value);
  return out;
}

}  // namespace portcullis::mistakes
