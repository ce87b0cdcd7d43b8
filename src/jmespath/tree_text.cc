#include <array>
#include <string>

#include "base/shorten.h"
#include "doc/go_text.h"
#include "go/text.h"
#include "jmespath/syntax.h"

namespace portcullis::jmespath::syntax {
namespace {

constexpr std::array<std::string_view, 23> kKindNames = {
    "ASTComparator",      "ASTCurrentNode",
    "ASTExpRef",          "ASTFunctionExpression",
    "ASTField",           "ASTFilterProjection",
    "ASTFlatten",         "ASTIdentity",
    "ASTIndex",           "ASTIndexExpression",
    "ASTKeyValPair",      "ASTLiteral",
    "ASTMultiSelectHash", "ASTMultiSelectList",
    "ASTOrExpression",    "ASTAndExpression",
    "ASTNotExpression",   "ASTPipe",
    "ASTProjection",      "ASTSubexpression",
    "ASTSlice",           "ASTValueProjection",
    "ASTVariable"};

// Literals as Go's %#v prints them. Those of a tree are as deep as their text is long.
void AppendLiteral(const doc::Value& value, int depth, std::string& out) {
  constexpr int kMaxDepth = 200;
  if (depth > kMaxDepth) {
    out += "...";
  } else if (value.is_string()) {
    go::AppendGoQuote(out, value.as_string());
  } else if (value.is_list()) {
    out += "[]interface {}{";
    for (const doc::Value& item : value.as_list()) {
      if (&item != value.as_list().data()) out += ", ";
      AppendLiteral(item, depth + 1, out);
    }
    out += '}';
  } else if (value.is_map()) {
    out += "map[string]interface {}{";
    for (const std::uint32_t at : doc::KeyOrder(value)) {
      if (out.back() != '{') out += ", ";
      go::AppendGoQuote(out, value.as_map()[at].key.as_string());
      out += ':';
      AppendLiteral(value.as_map()[at].value, depth + 1, out);
    }
    out += '}';
  } else if (value.is_null()) {
    out += "interface {}(nil)";
  } else if (value.is_bool()) {
    out += value.as_bool() ? "true" : "false";
  } else {
    out += value.is_int() ? go::GoFloat(static_cast<double>(value.as_int()))
                          : go::GoFloat(value.as_double());
  }
}

// What the node holds beside its children; empty if nothing.
std::string Held(const Node& node) {
  std::string out;
  switch (node.kind) {
    case Kind::kComparator:
      return std::string(TokenName(node.comparison));
    case Kind::kField:
    case Kind::kFunctionExpression:
    case Kind::kKeyValPair:
    case Kind::kVariable:
      return go::GoQuote(node.name);
    case Kind::kIndex:
      return std::to_string(node.index);
    case Kind::kSlice:
      for (const std::optional<std::int64_t>& part : node.slice) {
        if (&part != node.slice.data()) out += ':';
        if (part) out += std::to_string(*part);
      }
      return out;
    case Kind::kLiteral:
      if (!node.literal.is_null()) AppendLiteral(node.literal, 0, out);
      return out;
    default:
      return out;
  }
}

void AppendNode(const Node& node, std::size_t indent, std::string& out) {
  out.append(indent, ' ').append(kKindNames[static_cast<std::size_t>(node.kind)]) += " {\n";
  if (const std::string held = Held(node); !held.empty()) {
    out.append(indent + 2, ' ').append("value: ").append(held) += '\n';
  }
  if (!node.children.empty()) {
    out.append(indent + 2, ' ') += "children: {\n";
    // The original leaves this brace open, and so do we.
    for (const Node* child : node.children) AppendNode(*child, indent + 4, out);
  }
  out.append(indent, ' ') += "}\n";
}

void AppendPlain(const Node& node, std::string& out) {
  // Go's first kind, which no node has, is not among ours.
  out += "{" + std::to_string(static_cast<int>(node.kind) + 1) + " ";
  if (node.kind == Kind::kLiteral) {
    doc::AppendGoText(out, node.literal, base::kLongestText);
  } else if (node.kind == Kind::kComparator) {
    out += TokenName(node.comparison);
  } else if (node.kind == Kind::kIndex) {
    out += std::to_string(node.index);
  } else {
    out += node.name.empty() ? "<nil>" : node.name;
  }
  out += " [";
  for (const Node* const& child : node.children) {
    if (&child != node.children.data()) out += ' ';
    AppendPlain(*child, out);
  }
  out += "]}";
}

}  // namespace

std::string GoText(const Node& node) {
  std::string out = "{";
  AppendPlain(node, out);
  return out + "}";
}

std::string ToString(const Tree& tree) {
  std::string out;
  AppendNode(tree.root(), 0, out);
  return out;
}

}  // namespace portcullis::jmespath::syntax
