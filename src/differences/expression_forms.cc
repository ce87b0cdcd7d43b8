#include "differences/expression_forms.h"

#include <algorithm>
#include <span>
#include <string>

#include "doc/path.h"
#include "jmespath/syntax.h"
#include "variables/scan.h"

namespace portcullis::differences {
namespace {

using analysis::Texts;
using doc::Value;

// Returns the path that a JMESPath expression selects, such as "request/object/spec". Returns "" if
// the expression does more than select fields.
std::string SelectedPath(const jmespath::syntax::Node& node) {
  using Kind = jmespath::syntax::Kind;
  if (node.kind == Kind::kField) return doc::EscapePointerToken(node.name);
  if (node.kind != Kind::kSubexpression) return {};
  const std::string left = SelectedPath(*node.children[0]);
  const std::string right = SelectedPath(*node.children[1]);
  return left.empty() || right.empty() ? "" : left + "/" + right;
}

bool IsProjection(const jmespath::syntax::Node& node) {
  using Kind = jmespath::syntax::Kind;
  return node.kind == Kind::kProjection || node.kind == Kind::kFilterProjection ||
         node.kind == Kind::kValueProjection;
}

bool CallsFunction(const jmespath::syntax::Node* node) {
  return node->kind == jmespath::syntax::Kind::kFunctionExpression ||
         std::ranges::any_of(node->children, CallsFunction);
}

// Returns true if the expression calls a function for each item of a list.
bool CallsForItems(const jmespath::syntax::Node* node) {
  return (IsProjection(*node) && std::ranges::any_of(node->children.subspan(1), CallsFunction)) ||
         std::ranges::any_of(node->children, CallsForItems);
}

void AddSyntaxForms(const jmespath::syntax::Node& node, Texts& out) {
  using Kind = jmespath::syntax::Kind;
  if (node.kind == Kind::kValueProjection) out.insert("values");
  const bool forgives =
      node.kind == Kind::kFlatten || (IsProjection(node) && node.kind != Kind::kProjection);
  if (forgives && CallsForItems(node.children[0])) out.insert("itemErrors");
  if (node.kind == Kind::kLiteral && node.literal.is_string() &&
      node.literal.as_string().contains("request.object"))
    out.insert("quotedObject");
  for (const jmespath::syntax::Node* child : node.children) AddSyntaxForms(*child, out);
}

// Returns true if the braces in `expression` are nested or unbalanced. Kyverno's pattern for
// finding variables allows only one level of balanced braces.
bool HasOddBraces(std::string_view expression) {
  int depth = 0;
  for (const char c : expression) {
    depth += c == '{' ? 1 : c == '}' ? -1 : 0;
    if (depth < 0 || depth > 1) return true;
  }
  return depth != 0;
}

// Adds to `out` the names of the syntax forms in `pieces` that Kyverno interprets differently, such
// as "nested" (table/README.md).
void AddForms(std::span<const variables::Piece> pieces, bool is_expression, Texts& out) {
  std::string text;
  for (const variables::Piece& piece : pieces) {
    if (piece.hole.empty()) {
      text += piece.text;
      continue;
    }
    const variables::ScannedHole& hole = piece.hole.front();
    if (is_expression) out.insert("nested");
    if (hole.source.starts_with("{{-")) out.insert("shallow");
    if (!text.empty() && !text.ends_with(jmespath::kHole) && (text.back() & 0x80) != 0)
      out.insert("afterLetter");
    AddForms(hole.pieces, true, out);
    text += jmespath::kHole;
  }
  if (!is_expression) return;
  if (HasOddBraces(text)) out.insert("braces");
  if (const auto tree = jmespath::syntax::Parse(text); tree.ok())
    AddSyntaxForms((*tree)->root(), out);
}

}  // namespace

Texts RequiredBy(std::string_view text) {
  Texts out;
  for (const variables::Piece& piece : variables::ScanText(text).pieces) {
    if (piece.hole.empty() || piece.hole.front().pieces.size() != 1) continue;
    if (const auto tree = jmespath::syntax::Parse(piece.hole.front().pieces.front().text);
        tree.ok())
      out.insert(SelectedPath((*tree)->root()));
  }
  out.erase("");
  return out;
}

Texts FormsOf(std::string_view key, const Value& value) {
  Texts out;
  if (variables::HasHoles(key)) out.insert("inKey");
  AddForms(variables::ScanText(key).pieces, false, out);
  if (value.is_string())
    AddForms(variables::ScanText(value.as_string()).pieces, key == "jmesPath" || key == "list",
             out);
  return out;
}

}  // namespace portcullis::differences
