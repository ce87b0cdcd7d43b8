#include "policy/kyverno/classic/text_origins.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "doc/accessors.h"
#include "policy/kyverno/classic/written_expressions.h"

namespace portcullis::policy::kyverno::classic {
namespace {

// Each of these arguments only says what a function looks for, so it is no part of the result.
constexpr std::pair<std::string_view, std::size_t> kSearchArguments[] = {
    {"lookup", 1},  {"regex_replace_all", 0}, {"regex_replace_all_literal", 0},
    {"replace", 1}, {"replace_all", 1},       {"split", 1},
    {"trim", 1},    {"trim_prefix", 1}};

bool LiteralHasWildcard(const doc::Value& literal) {
  if (literal.is_list()) return std::ranges::any_of(literal.as_list(), LiteralHasWildcard);
  if (literal.is_map())
    return std::ranges::any_of(literal.as_map(), LiteralHasWildcard, &doc::MapEntry::value);
  return literal.is_string() && pattern::HasWildcard(literal.as_string());
}

}  // namespace

TextOrigins::Origin& TextOrigins::Origin::operator|=(const Origin& other) {
  request = request || other.request;
  lookup = lookup || other.lookup;
  written_wildcard = written_wildcard || other.written_wildcard;
  return *this;
}

TextOrigins TextOrigins::WithContext(const doc::Value& owner) const {
  TextOrigins out = *this;
  for (const doc::Value& entry : doc::Items(owner, "context"))
    out.variables_.insert_or_assign(std::string(entry.StringAt("name")), out.OfEntry(entry));
  return out;
}

TextOrigins TextOrigins::WithElement(const doc::Value& loop) const {
  TextOrigins out = *this;
  const Origin origin = OfExpression(variables::ScanText(loop.StringAt("list")).pieces, true);
  out.variables_["element"] = out.variables_["element" + std::to_string(out.loops_++)] = origin;
  return out;
}

pattern::PlainSides TextOrigins::PlainSidesOf(const doc::Value& condition) const {
  const auto op = pattern::ParseOperator(condition.StringAt("operator"));
  if (op != pattern::Operator::kAnyNotIn && op != pattern::Operator::kAllNotIn) return {};
  const Origin key = OfValue(doc::FieldAt(condition, "key"));
  const Origin value = OfValue(doc::FieldAt(condition, "value"));
  return {.key = key.request && !key.written_wildcard,
          .value = value.request && !value.written_wildcard && !value.lookup && !key.request};
}

TextOrigins::Origin TextOrigins::OfVariable(std::string_view name) const {
  const auto found = variables_.find(name);
  if (found != variables_.end()) return found->second;
  return {.request = name == "request" || name == "images"};
}

TextOrigins::Origin TextOrigins::OfEntry(const doc::Value& entry) const {
  const doc::Value* variable = doc::Member(entry, "variable");
  if (variable == nullptr) return {.lookup = true};
  const doc::Value value = doc::FieldAt(*variable, "value");
  Origin out = OfValue(value);
  out |= OfValue(doc::FieldAt(*variable, "default"));
  if (const std::string_view query = variable->StringAt("jmesPath"); !query.empty())
    out |= OfExpression(variables::ScanText(query).pieces, value.is_null());
  return out;
}

TextOrigins::Origin TextOrigins::OfValue(const doc::Value& written) const {
  Origin out;
  if (written.is_list()) {
    for (const doc::Value& item : written.as_list()) out |= OfValue(item);
  } else if (written.is_map()) {
    for (const doc::MapEntry& entry : written.as_map()) out |= OfValue(entry.value);
  } else if (written.is_string()) {
    for (const variables::Piece& piece : variables::ScanText(written.as_string()).pieces) {
      out |= piece.hole.empty() ? Origin{.written_wildcard = pattern::HasWildcard(piece.text)}
                                : OfExpression(piece.hole.front().pieces, true);
    }
  }
  return out;
}

TextOrigins::Origin TextOrigins::OfExpression(std::span<const variables::Piece> pieces,
                                              bool at_root) const {
  Origin of_holes;
  for (const variables::Piece& piece : pieces) {
    if (!piece.hole.empty()) of_holes |= OfExpression(piece.hole.front().pieces, true);
  }
  const auto tree = TreeOfPieces(pieces);
  return tree == nullptr ? of_holes : OfNode(tree->root(), at_root, of_holes);
}

// At the root of an expression, a field is a variable. Elsewhere it is a part of the value to its
// left, whose origin has already been counted.
TextOrigins::Origin TextOrigins::OfNode(const jmespath::syntax::Node& node, bool at_root,
                                        const Origin& of_holes) const {
  using jmespath::syntax::Kind;
  Origin out;
  switch (node.kind) {
    case Kind::kField:
      if (!at_root) return {};
      return node.hole < 0 ? OfVariable(node.name) : of_holes;
    case Kind::kCurrentNode:
      return {.request = at_root};
    case Kind::kLiteral:
      out.written_wildcard = LiteralHasWildcard(node.literal);
      return node.hole < 0 ? out : out |= of_holes;
    case Kind::kComparator:
    case Kind::kNotExpression:
      return {};
    case Kind::kAndExpression:
      return OfNode(*node.children[1], at_root, of_holes);
    case Kind::kExpRef:
      return OfNode(*node.children[0], false, of_holes);
    case Kind::kFilterProjection:
    case Kind::kIndexExpression:
    case Kind::kPipe:
    case Kind::kProjection:
    case Kind::kSubexpression:
    case Kind::kValueProjection:
      out = OfNode(*node.children[0], at_root, of_holes);
      return out |= OfNode(*node.children[1], false, of_holes);
    default:
      break;
  }
  for (std::size_t i = 0; i < node.children.size(); ++i) {
    if (node.kind != Kind::kFunctionExpression ||
        std::ranges::count(kSearchArguments, std::pair(node.name, i)) == 0)
      out |= OfNode(*node.children[i], at_root, of_holes);
  }
  return out;
}

}  // namespace portcullis::policy::kyverno::classic
