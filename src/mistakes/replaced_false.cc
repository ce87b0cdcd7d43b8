#include "mistakes/replaced_false.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "base/arena.h"
#include "doc/accessors.h"
#include "guide/jmespath_defaults.h"
#include "jmespath/syntax.h"
#include "model/field_names.h"
#include "pattern/operators.h"
#include "policy/kyverno/classic/policy_checks.h"
#include "variables/template.h"
#include "world/policy_sources.h"

namespace portcullis::mistakes {
namespace {

class ReplacedFalseFinder {
 public:
  ReplacedFalseFinder(const input::Document& document, doc::Path part, const guide::Members& object)
      : document_(document), path_(std::move(part)), object_(object) {}

  base::ErrorList Find() {
    const Value part = doc::ValueAt(document_.root, path_);
    Visit(part);
    const variables::Template whole = variables::Template::Compile(part, {}, arena_);
    for (const variables::Hole& hole : whole.holes()) {
      if (hole.expression == nullptr) continue;
      const auto below = doc::ParsePath(policy::kyverno::classic::FieldPath(part, hole.path));
      if (!below.ok()) continue;
      Query query = {hole.expression->text(), path_};
      query.path.insert(query.path.end(), below->begin(), below->end());
      CheckFallbacks(query, /*is_compared_with_boolean=*/false);
    }
    return std::move(found_);
  }

 private:
  using Value = doc::Value;
  using Node = jmespath::syntax::Node;
  using Kind = jmespath::syntax::Kind;

  // A JMESPath expression, and the path of the policy's field that contains it.
  struct Query {
    std::string source;
    doc::Path path;
  };

  // Follows only the fields that lead to conditions, because a patch or a generated object can also
  // have a `key` and an `operator`. The readers of documents limit the depth of the recursion.
  void Visit(const Value& value) {
    constexpr std::string_view kFields[] = {"preconditions",
                                            "validate",
                                            "mutate",
                                            "generate",
                                            "deny",
                                            "conditions",
                                            "attestations",
                                            "any",
                                            "all",
                                            model::field::kForeach,
                                            model::field::kTargets,
                                            model::field::kVerifyImages};
    const auto visit = [this](doc::PathStep step, const Value& child) {
      path_.push_back(std::move(step));
      Visit(child);
      path_.pop_back();
    };
    for (std::size_t i = 0; value.is_list() && i < value.size(); ++i)
      visit(static_cast<std::int64_t>(i), value.as_list()[i]);
    if (!value.is_map()) return;
    for (const std::string_view field : kFields)
      visit(std::string(field), doc::FieldAt(value, field));
    CheckVariables(value);
    CheckFallbacks({std::string(value.StringAt("list")), Below(path_, {"list"})},
                   /*is_compared_with_boolean=*/false);
    if (const auto operation = pattern::ParseOperator(value.StringAt("operator"))) {
      CheckSide(value, *operation, /*is_key=*/true);
      CheckSide(value, *operation, /*is_key=*/false);
    }
  }

  // Checks the comparisons in the context variables of a rule, a loop or a target.
  void CheckVariables(const Value& scope) {
    path_.emplace_back("context");
    const auto count = static_cast<std::int64_t>(doc::Items(scope, "context").size());
    for (std::int64_t i = 0; i < count; ++i) {
      const Query definition = DefinitionAt(Below(path_, {i, "variable"}));
      if (const auto tree = jmespath::syntax::Parse(definition.source); tree.ok())
        CheckComparisons((*tree)->root(), definition);
      CheckFallbacks(definition, /*is_compared_with_boolean=*/false);
    }
    path_.pop_back();
  }

  // Warns if the condition's `key` or `value` has a `||` default that gives another result than
  // `false` would.
  void CheckSide(const Value& condition, pattern::Operator operation, bool is_key) {
    const char* field = is_key ? "key" : "value";
    const Value side = doc::FieldAt(condition, field);
    const Value other = doc::FieldAt(condition, is_key ? "value" : "key");
    const auto holds_for = [&](const Value& own) {
      return pattern::Compare(operation, is_key ? own : other, is_key ? other : own, arena_);
    };
    const variables::Template compiled = variables::Template::Compile(side, {}, arena_);
    for (const variables::Hole& hole : compiled.holes()) {
      if (hole.expression == nullptr) continue;
      const Query written = {hole.expression->text(), Below(path_, {field})};
      const auto tree = jmespath::syntax::Parse(written.source);
      if (!tree.ok()) continue;
      CheckComparisons((*tree)->root(), written);
      if (!side.is_string() || hole.is_embedded) continue;
      if (HasBoolean(other)) {
        CheckOperand((*tree)->root(), written, [&](const Value& fallback) {
          return holds_for(fallback) != holds_for(Value::Bool(false));
        });
      } else if (other.is_string() &&
                 (other.as_string() == "true" || other.as_string() == "false")) {
        CheckFallbacks(written, /*is_compared_with_boolean=*/true);
      }
    }
  }

  // Checks the comparisons inside an expression, such as (a || `true`) == `true`.
  void CheckComparisons(const Node& node, const Query& query) {
    using enum jmespath::syntax::TokenType;
    for (const Node* child : node.children) CheckComparisons(*child, query);
    if (node.kind != Kind::kComparator || (node.comparison != kEQ && node.comparison != kNE))
      return;
    for (std::size_t side = 0; side < 2; ++side) {
      const Node& other = *node.children[1 - side];
      if (other.kind != Kind::kLiteral || !other.literal.is_bool()) continue;
      CheckOperand(*node.children[side], query, [&](const Value& fallback) {
        return doc::DataEqual(fallback, other.literal) != !other.literal.as_bool();
      });
    }
  }

  // Warns if `operand`, or the context variable that it names, has a default that changes the
  // result of the comparison.
  void CheckOperand(const Node& operand, const Query& query,
                    absl::FunctionRef<bool(const Value&)> changes_result) {
    const auto check = [&](const Node& node, const Query& origin) {
      const Node* fallback = ConstantDefaultOf(node);
      if (fallback != nullptr && changes_result(fallback->literal)) Warn(origin, *fallback);
      CheckFallbacks(origin, /*is_compared_with_boolean=*/true);
    };
    if (operand.kind != Kind::kField) return check(operand, query);
    const Query definition = DefinitionOf(operand.name);
    if (const auto tree = jmespath::syntax::Parse(definition.source); tree.ok())
      check((*tree)->root(), definition);
  }

  // Warns of each `a.KEY || b.KEY`, where the second field replaces the `false` of the first.
  void CheckFallbacks(const Query& query, bool is_compared_with_boolean) {
    using enum jmespath::syntax::TokenType;
    if (!query.source.contains("||")) return;
    const auto tokens = jmespath::syntax::Tokenize(query.source, {}, arena_).value_or({});
    const bool is_boolean =
        is_compared_with_boolean || std::ranges::any_of(tokens, [](const auto& token) {
          return token.type == kJSONLiteral && (token.text == "true" || token.text == "false");
        });
    const guide::KnownVariables variables = guide::VariablesAt(document_.root, query.path, object_);
    const char* checked_until = query.source.data();
    for (const jmespath::syntax::Token& token : tokens) {
      if (token.type != kOr) continue;
      const std::vector<std::string_view> operands =
          guide::OrOperandsAt(query.source, token.offset);
      if (operands.size() < 2 ||
          std::exchange(checked_until, operands.back().data()) == operands.back().data())
        continue;
      // A default that lacks its backticks or has the wrong quotes gets a warning of its own.
      const std::string_view last = operands.back();
      if (last == "true" || last == "false" || last.starts_with('"')) continue;
      if (guide::HasBooleanFallback(operands, variables, is_boolean)) {
        Report(query.path, "`||` also replaces `false` with the next field",
               guide::AdviceToWriteNotNull(operands));
      }
    }
  }

  // Returns the expression of the innermost context entry with this name.
  Query DefinitionOf(std::string_view name) {
    doc::Path path;
    for (doc::Path scope; const doc::PathStep& step : path_) {
      const auto entries = doc::Items(doc::ValueAt(document_.root, scope), "context");
      for (std::size_t i = 0; i < entries.size(); ++i) {
        if (entries[i].StringAt("name") == name)
          path = Below(scope, {"context", static_cast<std::int64_t>(i), "variable"});
      }
      scope.push_back(step);
    }
    return path.empty() ? Query() : DefinitionAt(path);
  }

  // Returns the expression of a context entry's `variable`. Its source is empty unless the variable
  // has a `jmesPath`, or a single `{{ }}` as its `value`.
  Query DefinitionAt(const doc::Path& path) {
    const Value variable = doc::ValueAt(document_.root, path);
    if (const std::string_view source = variable.StringAt("jmesPath"); !source.empty())
      return {std::string(source), Below(path, {"jmesPath"})};
    const auto value =
        variables::Template::Compile(Value::String(variable.StringAt("value")), {}, arena_);
    for (const variables::Hole& hole : value.holes()) {
      if (hole.expression != nullptr && !hole.is_embedded)
        return {hole.expression->text(), Below(path, {"value"})};
    }
    return {};
  }

  static doc::Path Below(doc::Path path, std::initializer_list<doc::PathStep> steps) {
    path.insert(path.end(), steps);
    return path;
  }

  // Returns the literal at the end of `a || LITERAL` or `a | b || LITERAL`, or null.
  static const Node* ConstantDefaultOf(const Node& node) {
    if (node.kind == Kind::kPipe) return ConstantDefaultOf(*node.children[1]);
    const bool has_default =
        node.kind == Kind::kOrExpression && node.children[1]->kind == Kind::kLiteral;
    return has_default ? node.children[1] : nullptr;
  }

  static bool HasBoolean(const Value& value) {
    return value.is_bool() ||
           (value.is_list() && std::ranges::any_of(value.as_list(), &Value::is_bool));
  }

  void Warn(const Query& query, const Node& fallback) {
    const auto& [source, path] = query;
    const std::vector<std::string_view> operands = guide::OrOperandsAt(source, fallback.offset);
    if (operands.size() < 2) return;
    Report(path, "`||` also replaces `false` with the default",
           guide::AdviceToKeepFalse(std::span(operands).first(operands.size() - 1), operands.back(),
                                    guide::VariablesAt(document_.root, path, object_)));
  }

  void Report(const doc::Path& path, const char* message, base::Hint advice) {
    if (advice.empty() || !reported_.emplace(doc::RenderPath(path), advice.text).second) return;
    base::Error& warning =
        found_.emplace_back(base::ErrorCode::kInvalid, message, doc::RenderPath(path));
    base::SetHint(warning, std::move(advice));
    warning.span = world::LocateError(document_, warning);
  }

  const input::Document& document_;
  doc::Path path_;  // of the value that is being visited
  const guide::Members& object_;
  base::Arena arena_;
  base::ErrorList found_;
  // The path and hint of each warning, because several conditions may read one variable.
  std::set<std::pair<std::string, std::string>> reported_;
};

}  // namespace

base::ErrorList FindReplacedFalse(const input::Document& document, const doc::Path& part,
                                  const guide::Members& object) {
  return ReplacedFalseFinder(document, part, object).Find();
}

}  // namespace portcullis::mistakes
