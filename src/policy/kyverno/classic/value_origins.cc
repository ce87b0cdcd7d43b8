#include "policy/kyverno/classic/value_origins.h"

#include <algorithm>
#include <cstddef>
#include <ranges>
#include <utility>
#include <vector>

#include "doc/accessors.h"
#include "pattern/operators.h"
#include "policy/common/reads.h"
#include "policy/kyverno/classic/written_expressions.h"

namespace portcullis::policy::kyverno::classic {
namespace {

// Each of these arguments only says what a function looks for, so it is no part of the result.
constexpr std::pair<std::string_view, std::size_t> kSearchArguments[] = {
    {"lookup", 1},  {"regex_replace_all", 0}, {"regex_replace_all_literal", 0},
    {"replace", 1}, {"replace_all", 1},       {"split", 1},
    {"trim", 1},    {"trim_prefix", 1}};

constexpr std::string_view kLookups[] = {"configMap", "apiCall", "globalReference",
                                         "imageRegistry"};

bool LiteralHasWildcard(const doc::Value& literal) {
  if (literal.is_list()) return std::ranges::any_of(literal.as_list(), LiteralHasWildcard);
  if (literal.is_map())
    return std::ranges::any_of(literal.as_map(), LiteralHasWildcard, &doc::MapEntry::value);
  return literal.is_string() && pattern::HasWildcard(literal.as_string());
}

Origin OfDefault(const doc::Value& constant) {
  return {.has_default = true,
          .default_text = std::string(constant.is_string() ? constant.as_string() : "")};
}

// Appends the names of a chain of fields, such as `a.b.c`. Returns false if `node` is anything
// else.
bool AppendFields(const jmespath::syntax::Node& node, std::vector<std::string_view>& path) {
  using jmespath::syntax::Kind;
  if (node.kind == Kind::kSubexpression)
    return AppendFields(*node.children[0], path) && AppendFields(*node.children[1], path);
  path.push_back(node.name);
  return node.kind == Kind::kField && node.hole < 0;
}

// Returns true for a path in an object that no update can change.
bool IsIdentity(std::span<const std::string_view> path) {
  if (path.size() == 2 && path[0] == "metadata") return path[1] == "name" || path[1] == "namespace";
  return path.size() == 1 && (path[0] == "kind" || path[0] == "apiVersion");
}

// Returns true if an `apiCall` gets one ConfigMap: /api/v1/namespaces/NS/configmaps/NAME.
bool GetsConfigMap(const doc::Value& call) {
  std::string path;
  for (const variables::Piece& piece : variables::ScanText(call.StringAt("urlPath")).pieces)
    path += piece.text;
  const auto steps = std::views::split(path, '/') | std::ranges::to<std::vector<std::string>>();
  return steps.size() == 7 && steps[1] == "api" && steps[5] == "configmaps";
}

}  // namespace

Origin& Origin::operator|=(const Origin& other) {
  for (bool Origin::* const member :
       {&Origin::request, &Origin::new_object, &Origin::lookup, &Origin::config_map,
        &Origin::written_wildcard, &Origin::has_default, &Origin::depends_on_requester,
        &Origin::depends_on_content})
    this->*member = this->*member || other.*member;
  if (!other.default_text.empty()) default_text = other.default_text;
  return *this;
}

Origin Origin::Dependencies() const {
  return {.depends_on_requester = depends_on_requester, .depends_on_content = depends_on_content};
}

ValueOrigins ValueOrigins::OfUnknownRule() {
  ValueOrigins out;
  out.has_unknown_variables_ = true;
  return out;
}

ValueOrigins ValueOrigins::WithContext(const doc::Value& owner) const {
  ValueOrigins out = *this;
  for (const doc::Value& entry : doc::Items(owner, "context"))
    out.variables_.insert_or_assign(std::string(entry.StringAt("name")), out.OfEntry(entry));
  return out;
}

ValueOrigins ValueOrigins::InLoop(const doc::Value& loop) const {
  ValueOrigins out = *this;
  const std::string numbered = "element" + std::to_string(out.loops_++);
  out.variables_["element"] = out.variables_[numbered] = OfList(loop);
  return out.WithContext(loop);
}

Origin ValueOrigins::OfList(const doc::Value& loop) const {
  return OfExpression(variables::ScanText(loop.StringAt("list")).pieces, true);
}

Origin ValueOrigins::Of(const doc::Value& written) const {
  Origin out;
  if (written.is_list()) {
    for (const doc::Value& item : written.as_list()) out |= Of(item);
  } else if (written.is_map()) {
    for (const doc::MapEntry& entry : written.as_map()) out |= Of(entry.value);
  } else if (written.is_string()) {
    for (const variables::Piece& piece : variables::ScanText(written.as_string()).pieces) {
      out |= piece.hole.empty() ? Origin{.written_wildcard = pattern::HasWildcard(piece.text)}
                                : OfExpression(piece.hole.front().pieces, true);
    }
  }
  return out;
}

// `path` starts at a variable. An empty one stands for all variables.
Origin ValueOrigins::OfPath(std::span<const std::string_view> path) const {
  const std::string_view name = path.empty() ? "request" : path[0];
  if (const auto found = variables_.find(name); found != variables_.end()) return found->second;
  if (name == "images") return {.request = true, .new_object = true, .depends_on_content = true};
  const Reads reads = ReadsOf(path);
  if (name != "request") {
    const bool is_unknown = has_unknown_variables_ && !reads.requester;
    return {.request = is_unknown, .lookup = is_unknown, .depends_on_requester = reads.requester};
  }
  const bool is_identity = path.size() > 2 && IsIdentity(path.subspan(2));
  return {.request = true,
          .new_object = reads.object,
          .depends_on_requester = reads.requester,
          .depends_on_content = (reads.object || reads.old_object) && !is_identity};
}

Origin ValueOrigins::OfEntry(const doc::Value& entry) const {
  const doc::Value* variable = doc::Member(entry, "variable");
  if (variable == nullptr) {
    Origin out{.lookup = true,
               .config_map = doc::Member(entry, "configMap") != nullptr ||
                             GetsConfigMap(doc::MapAt(entry, "apiCall"))};
    for (const std::string_view source : kLookups)
      out |= Of(doc::MapAt(entry, source)).Dependencies();
    return out;
  }
  const doc::Value value = doc::FieldAt(*variable, "value");
  Origin out = Of(value);
  if (const std::string_view query = variable->StringAt("jmesPath"); !query.empty())
    out |= OfExpression(variables::ScanText(query).pieces, value.is_null());
  if (const doc::Value* otherwise = doc::Member(*variable, "default")) {
    out |= Of(*otherwise);
    out |= OfDefault(*otherwise);
  }
  return out;
}

Origin ValueOrigins::OfExpression(std::span<const variables::Piece> pieces, bool at_root) const {
  Origin of_holes;
  for (const variables::Piece& piece : pieces) {
    if (!piece.hole.empty()) of_holes |= OfExpression(piece.hole.front().pieces, true);
  }
  const auto tree = TreeOfPieces(pieces);
  if (tree == nullptr) return of_holes;
  Origin out = OfNode(tree->root(), at_root, of_holes);
  return out |= of_holes.Dependencies();
}

// At the root of an expression, a field is a variable. Elsewhere it is a part of the value to its
// left, whose origin has already been counted.
Origin ValueOrigins::OfNode(const jmespath::syntax::Node& node, bool at_root,
                            const Origin& of_holes) const {
  using jmespath::syntax::Kind;
  if (std::vector<std::string_view> path; at_root && AppendFields(node, path)) return OfPath(path);
  Origin out;
  switch (node.kind) {
    case Kind::kField:
      return at_root ? of_holes : out;
    case Kind::kCurrentNode:
      return at_root ? OfPath({}) : out;
    case Kind::kLiteral:
      out.written_wildcard = LiteralHasWildcard(node.literal);
      return node.hole < 0 ? out : out |= of_holes;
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
    const bool only_decides = node.kind == Kind::kComparator || node.kind == Kind::kNotExpression ||
                              (node.kind == Kind::kAndExpression && i == 0) ||
                              (node.kind == Kind::kFunctionExpression &&
                               std::ranges::contains(kSearchArguments, std::pair(node.name, i)));
    const Origin child = OfNode(*node.children[i], at_root, of_holes);
    out |= only_decides ? child.Dependencies() : child;
  }
  const bool has_default =
      node.kind == Kind::kOrExpression || (node.kind == Kind::kFunctionExpression &&
                                           node.name == "not_null" && node.children.size() > 1);
  return has_default ? out |= OfDefault(node.children.back()->literal) : out;
}

}  // namespace portcullis::policy::kyverno::classic
