#include "guide/jmespath_defaults.h"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <utility>

#include "absl/strings/str_replace.h"
#include "base/arena.h"
#include "base/join.h"
#include "doc/accessors.h"
#include "go/text.h"
#include "jmespath/jmespath.h"
#include "jmespath/syntax.h"
#include "model/field_names.h"

namespace portcullis::guide {
namespace {

// Returns what the schemas say about the value of a JMESPath expression.
Members ValueOfJmespath(std::string_view source, const KnownVariables& variables) {
  Members value;
  UnknownMembersOfJmespath(source, variables, &value);
  return value;
}

// Returns true if the path shows that its value is no boolean, whatever the object's kind is.
bool IsPathOfNoBoolean(const jmespath::KeyPath& path) {
  const auto is = [&](std::size_t at, std::initializer_list<std::string_view> names) {
    return at < path.size() && std::ranges::count(names, path[at]) != 0;
  };
  if (is(0, {"images", "image", "serviceAccountName", "serviceAccountNamespace"})) return true;
  if (is(0, {"request"}) && !is(1, {"object", "oldObject", "options", "dryRun"})) return true;
  const auto metadata = std::ranges::find(path, "metadata");
  return is(static_cast<std::size_t>(metadata - path.begin()) + 1,
            {"name", "namespace", "generateName", "labels", "annotations", "finalizers"});
}

// Returns true if `operand` reads one value of a document, and that value may be `false`. The
// result of a function or a comparison is no such value, because it is never absent.
bool IsFieldThatMayBeFalse(std::string_view operand, const KnownVariables& variables) {
  using jmespath::syntax::Kind;
  const auto tree = jmespath::syntax::Parse(operand);
  const auto parsed = jmespath::Expression::Parse(operand);
  if (!tree.ok() || !parsed.ok()) return false;
  const Kind kind = (*tree)->root().kind;
  if (kind != Kind::kField && kind != Kind::kSubexpression && kind != Kind::kIndexExpression &&
      kind != Kind::kPipe)
    return false;
  if (parsed->SelectsOnlyFields() && std::ranges::any_of(parsed->root_paths(), IsPathOfNoBoolean))
    return false;
  return ValueOfJmespath(operand, variables).MayBeBoolean();
}

// Returns the `c` of `a.b.c`, or an empty string if the expression does not end in a key.
std::string LastKeyOf(std::string_view expression) {
  using jmespath::syntax::Kind;
  const auto tree = jmespath::syntax::Parse(expression);
  if (!tree.ok()) return {};
  const jmespath::syntax::Node* node = &(*tree)->root();
  while (node->kind == Kind::kSubexpression) node = node->children.back();
  return node->kind == Kind::kField ? std::string(node->name) : std::string();
}

// A parsed expression has a placeholder in place of each nested variable.
std::string WithVariablesShown(const std::string& advice) {
  return absl::StrReplaceAll(advice, {{std::string(jmespath::kHole), "{{ ... }}"}});
}

void AddConfigMapVariables(const doc::Value& scope, KnownVariables& variables) {
  for (const doc::Value& entry : doc::Items(scope, "context")) {
    if (!doc::FieldAt(entry, "configMap").is_map()) continue;
    const schema::Kind* kinds[] = {schema::TypeTable::Builtin().FindKind("v1", "ConfigMap")};
    variables[std::string(entry.StringAt("name"))] = Members::OfObject(kinds);
  }
}

}  // namespace

KnownVariables VariablesAt(const doc::Value& policy, doc::PathView path, const Members& object) {
  KnownVariables variables = {{"request.object", object}, {"request.oldObject", object}};
  for (std::size_t depth = 0; depth < path.size(); ++depth) {
    const doc::Value scope = doc::ValueAt(policy, path.first(depth));
    if (!scope.is_map()) continue;
    AddConfigMapVariables(scope, variables);
    const bool is_loop = depth >= 2 && path[depth - 2].key == model::field::kForeach;
    if (is_loop && path[depth].key != "list")
      variables["element"] = ValueOfJmespath(scope.StringAt("list"), variables).Item();
  }
  return variables;
}

bool IsNumericField(std::string_view field, const KnownVariables& variables) {
  using enum schema::NodeKind;
  const Members value = ValueOfJmespath(field, variables);
  return value.Is(kInteger) || value.Is(kNumber) || value.Is(kQuantity) || value.Is(kIntOrString);
}

bool IsTextOrBooleanField(std::string_view field, const KnownVariables& variables) {
  const Members value = ValueOfJmespath(field, variables);
  return value.Is(schema::NodeKind::kString) || value.Is(schema::NodeKind::kBoolean);
}

std::string WithDefault(std::string_view field, const KnownVariables& variables,
                        bool is_used_as_number) {
  using schema::NodeKind;
  const Members value = ValueOfJmespath(field, variables);
  const std::string text(field);
  if (value.is_list()) return text + " || `[]`";
  if (value.Is(NodeKind::kMap) || value.Is(NodeKind::kObject)) return text + " || `{}`";
  if (value.omits_zero())
    return value.Is(NodeKind::kInteger) ? text + " || `0`" : "not_null(" + text + ", `false`)";
  const bool is_number =
      IsNumericField(field, variables) || (is_used_as_number && !value.Is(NodeKind::kBoolean));
  const std::string fallback(is_number ? kDefaultPlaceholder : "''");
  return IsFieldThatMayBeFalse(field, variables) ? "not_null(" + text + ", " + fallback + ")"
                                                 : text + " || " + fallback;
}

std::vector<std::string_view> OrOperandsAt(std::string_view source, std::size_t offset) {
  using enum jmespath::syntax::TokenType;
  base::Arena arena;
  const auto tokens = jmespath::syntax::Tokenize(source, {}, arena);
  if (!tokens.ok()) return {};
  // There is one level for the whole expression, and one for each open bracket.
  struct Level {
    std::size_t operand_begin = 0;
    std::vector<std::string_view> operands = {};
    bool has_offset = false;
  };
  std::vector<Level> levels(1);
  for (const jmespath::syntax::Token& token : *tokens) {
    Level& level = levels.back();
    const auto type = token.type;
    level.has_offset = level.has_offset || token.offset == offset;
    if (type == kLparen || type == kLbracket || type == kLbrace || type == kFilter) {
      levels.push_back({token.offset + (type == kFilter ? 2U : 1U)});
      continue;
    }
    const bool closes = type == kRparen || type == kRbracket || type == kRbrace || type == kEOF;
    if (!closes && type != kOr && type != kPipe && type != kComma && type != kColon &&
        type != kExpref)
      continue;
    level.operands.push_back(
        go::TrimSpace(source.substr(level.operand_begin, token.offset - level.operand_begin)));
    if (type == kOr) {
      level.operand_begin = token.offset + 2U;
      continue;
    }
    if (level.has_offset) return level.operands;
    level = {token.offset + 1U};
    if (closes && levels.size() > 1) levels.pop_back();
  }
  return {};
}

base::Hint AdviceToKeepFalse(std::span<const std::string_view> fields, std::string_view fallback,
                             const KnownVariables& variables) {
  const auto may_be_false = [&](std::string_view field) {
    return IsFieldThatMayBeFalse(field, variables);
  };
  if (std::ranges::none_of(fields, may_be_false)) return {};
  const auto call = [&](std::string_view last) {
    std::vector<std::string_view> operands(fields.begin(), fields.end());
    operands.push_back(last);
    return AdviceToWriteNotNull(operands);
  };
  if (HasBooleanFallback(fields, variables, /*is_used_as_boolean=*/true)) return call(fallback);
  // Between two different boolean fields, `||` may be meant as a logical OR.
  if (fields.size() > 1) {
    return call(fallback) + " for the first field that is set, or " +
           base::Edit(WithVariablesShown(base::Join(fields, " || ")) + " || `false`") +
           " to test whether any is true";
  }
  const Members value = ValueOfJmespath(fields.front(), variables);
  if (value.omits_zero())
    return call("`false`") + ", because the API server omits this field if it is false";
  const bool may_be_string = !value.Is(schema::NodeKind::kBoolean);
  if (!may_be_string || fallback == "''" || fallback.starts_with('`')) return call(fallback);
  return call(fallback) + ", or " +
         base::Edit(
             WithVariablesShown(std::string(fields.front()) + " || " + std::string(fallback))) +
         " if the field is a string";
}

bool HasBooleanFallback(std::span<const std::string_view> operands, const KnownVariables& variables,
                        bool is_used_as_boolean) {
  // Maps the last key of each earlier field to whether the field is known to be a boolean.
  std::map<std::string, bool> earlier;
  for (const std::string_view operand : operands) {
    std::string key = LastKeyOf(operand);
    if (key.empty() || !IsFieldThatMayBeFalse(operand, variables)) continue;
    const Members value = ValueOfJmespath(operand, variables);
    const bool is_boolean = value.Is(schema::NodeKind::kBoolean);
    const auto first = earlier.find(key);
    if (first != earlier.end() && (is_used_as_boolean || is_boolean || first->second)) return true;
    if (!value.omits_zero()) earlier.emplace(std::move(key), is_boolean);
  }
  return false;
}

base::Hint AdviceToWriteNotNull(std::span<const std::string_view> operands) {
  return "write " + base::Edit(WithVariablesShown("not_null(" + base::Join(operands) + ")"));
}

}  // namespace portcullis::guide
