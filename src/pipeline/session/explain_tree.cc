#include "pipeline/session/explain_tree.h"

#include <algorithm>

#include "cel/eval/program.h"
#include "cel/eval/value_json.h"
#include "cel/syntax/access.h"
#include "cel/syntax/ast.h"
#include "guide/plain_value.h"
#include "json/json.h"
#include "report/output.h"

namespace portcullis::pipeline {
namespace {

using cel::Expr;
using cel::ExprId;
using cel::ExprKind;

constexpr std::size_t kMaxDepth = 200;
constexpr std::size_t kMaxText = 72;
constexpr std::size_t kMaxValue = 100;

std::string Shorten(std::string text, std::size_t max) {
  if (text.size() <= max) return text;
  std::size_t cut = max;
  while (cut > 0 && (static_cast<unsigned char>(text[cut]) & 0xC0U) == 0x80U) --cut;
  return text.substr(0, cut) + "...";
}

// White space of several lines becomes one blank.
std::string OneLine(const std::string& text) {
  std::string out;
  for (const char c : text) {
    if (c == '\n' || c == '\r' || c == '\t' || c == ' ') {
      if (!out.empty() && out.back() != ' ') out += ' ';
    } else {
      out += c;
    }
  }
  while (!out.empty() && out.back() == ' ') out.pop_back();
  return out;
}

class Builder {
 public:
  Builder(const cel::Ast& ast, const cel::Trace& trace) : ast_(ast), trace_(trace) {}

  ExplainNode Make(ExprId id, std::size_t depth) {
    ExplainNode node;
    node.text = OneLine(cel::Unparse(ast_, id));
    if (const cel::Trace::Entry* entry = trace_.Find(id)) {
      node.value = ValueText(entry->value, kMaxValue);
    }
    // What was never evaluated has no values to show.
    if (depth < kMaxDepth && !node.value.empty() && !IsChain(id)) {
      CollectParts(id, depth + 1, node.children);
    }
    return node;
  }

 private:
  // `a.b.?c`: one node.
  bool IsChain(ExprId id) const {
    while (true) {
      const Expr& expr = ast_.node(id);
      if (const auto access = cel::AccessOf(ast_, expr); access && !access->is_index()) {
        id = access->owner;
      } else {
        return expr.kind == ExprKind::kIdent;
      }
    }
  }

  std::vector<ExprId> ChildrenOf(ExprId id) const {
    const Expr& expr = ast_.node(id);
    std::vector<ExprId> out;
    if (expr.kind == ExprKind::kComprehension) {
      const cel::Comprehension& loop = ast_.comprehension(expr);
      for (const ExprId part : {loop.range, loop.step, loop.result}) {
        if (part != cel::kNoExpr) out.push_back(part);
      }
      return out;
    }
    if (expr.target != cel::kNoExpr) out.push_back(expr.target);
    for (const cel::Child& child : ast_.children(expr)) {
      if (child.expr != cel::kNoExpr) out.push_back(child.expr);
    }
    return out;
  }

  // Whether both are `&&`, or both are `||`.
  static bool IsSameLogic(const Expr& a, const Expr& b) {
    return a.kind == ExprKind::kCall && b.kind == ExprKind::kCall && a.name == b.name &&
           (a.name == "_&&_" || a.name == "_||_");
  }

  // The parts of a node that was evaluated. `a.b[c]` and `a && b && c` are each evaluated as one.
  // So `a.b` and `a && b` have no value of their own, and their parts take their place.
  void CollectParts(ExprId id, std::size_t depth, std::vector<ExplainNode>& out) {
    const std::vector<ExprId> parts = ChildrenOf(id);
    for (const ExprId part : parts) {
      const bool is_passed = IsSameLogic(ast_.node(id), ast_.node(part)) ||
                             (part == parts.front() && cel::AccessOf(ast_, ast_.node(id)) &&
                              trace_.Find(part) == nullptr);
      if (is_passed && depth < kMaxDepth) {
        CollectParts(part, depth + 1, out);
      } else {
        Collect(part, depth, out);
      }
    }
  }

  // A part that reads none may have been computed when the expression was compiled.
  bool ReadsVariable(ExprId id, std::size_t depth) const {
    return depth > kMaxDepth || ast_.node(id).kind == ExprKind::kIdent ||
           std::ranges::any_of(ChildrenOf(id),
                               [&](ExprId part) { return ReadsVariable(part, depth + 1); });
  }

  // Adds the node, or, for what a macro made, the written parts below it.
  void Collect(ExprId id, std::size_t depth, std::vector<ExplainNode>& out) {
    const Expr& expr = ast_.node(id);
    if (expr.kind == ExprKind::kConst || depth > kMaxDepth) return;
    const bool written = expr.begin < expr.end;
    if (written) {
      ExplainNode node = Make(id, depth);
      const bool is_literal = expr.kind == ExprKind::kList || expr.kind == ExprKind::kMap;
      const bool is_constant = node.value.empty() && !ReadsVariable(id, depth);
      if (!is_constant && (!is_literal || !node.children.empty())) out.push_back(std::move(node));
      return;
    }
    for (const ExprId child : ChildrenOf(id)) Collect(child, depth + 1, out);
  }

  const cel::Ast& ast_;
  const cel::Trace& trace_;
};

std::size_t TextWidth(const ExplainNode& node, std::size_t indent) {
  std::size_t width = indent + std::min(report::DisplayWidth(node.text), kMaxText);
  for (const ExplainNode& child : node.children) {
    width = std::max(width, TextWidth(child, indent + 2));
  }
  return width;
}

void Render(const ExplainNode& node, std::size_t indent, std::size_t column, std::string& out) {
  const std::string text = report::PrintableLine(Shorten(node.text, kMaxText - 3));
  out.append(indent, ' ');
  out += text;
  const std::size_t used = indent + report::DisplayWidth(text);
  out.append(column > used ? column - used : 1, ' ');
  out += node.value.empty() ? "(not evaluated)" : "= " + report::PrintableLine(node.value);
  out += '\n';
  for (const ExplainNode& child : node.children) Render(child, indent + 2, column, out);
}

// Enough bytes for `max` columns, so that Shorten still sees that a longer text is too long.
std::size_t BytesFor(std::size_t max) { return 4 * max + 8; }

// A list of objects of types, as a mutation gives it: it has no JSON form.
bool HoldsStructs(const doc::Value& list) {
  const auto items = list.as_list();
  return std::any_of(items.begin(), items.end(), cel::IsStruct);
}

std::string ListText(const doc::Value& list, std::size_t max) {
  std::string out = "[";
  for (const doc::Value& item : list.as_list()) {
    if (report::DisplayWidth(out) > max) break;
    if (out.size() > 1) out += ", ";
    out += ValueText(item, max);
  }
  return out + "]";
}

std::string StructText(const doc::Value& fields, std::size_t max) {
  std::string out = "{";
  for (const doc::MapEntry& entry : fields.as_map()) {
    if (report::DisplayWidth(out) > max) break;
    if (out.size() > 1) out += ", ";
    out += std::string(entry.key.as_string()) + ": " + ValueText(entry.value, max);
  }
  return out + "}";
}

}  // namespace

std::string ValueText(const doc::Value& value, std::size_t max) {
  if (value.is_error()) return Shorten("error: " + std::string(cel::ErrorMessage(value)), max);
  switch (value.tag()) {
    case doc::Tag::kHost:
      if (cel::IsStruct(value)) {
        const cel::StructRep& fields = cel::AsStruct(value);
        return Shorten(std::string(fields.type_name) + StructText(fields.fields, max), max);
      }
      return Shorten(guide::PlainValue(value), max);
    case doc::Tag::kOptional:
      return value.has_value() ? "optional(" + ValueText(value.held(), max) + ")"
                               : "optional.none()";
    case doc::Tag::kDuration:
    case doc::Tag::kTimestamp:
    case doc::Tag::kType:
    case doc::Tag::kBytes: {
      base::Arena arena;
      return Shorten(json::Excerpt(cel::ToExprValue(arena, value), BytesFor(max)), max);
    }
    case doc::Tag::kList:
      if (HoldsStructs(value)) return Shorten(ListText(value, max), max);
      return Shorten(json::Excerpt(value, BytesFor(max)), max);
    default:
      return Shorten(json::Excerpt(value, BytesFor(max)), max);
  }
}

ExplainNode BuildTree(const cel::Ast& ast, const cel::Trace& trace) {
  return Builder(ast, trace).Make(ast.root, 0);
}

std::string RenderTree(const ExplainNode& root, std::size_t indent) {
  std::string out;
  Render(root, indent, TextWidth(root, indent) + 2, out);
  return out;
}

}  // namespace portcullis::pipeline
