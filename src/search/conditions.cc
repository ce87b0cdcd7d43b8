#include "search/conditions.h"

#include <algorithm>

#include "cel/eval/program.h"
#include "cel/eval/trace.h"
#include "doc/path.h"
#include "model/expressions.h"

namespace portcullis::search {
namespace {

// Collects the conditions of an expression. These are the operands of `&&`, `||` and `!`, and the
// tests of `?:`, that appear in the source and are not logical operations themselves.
void CollectConditions(const cel::Ast& ast, cel::ExprId id, bool is_condition,
                       std::vector<cel::ExprId>& out) {
  const cel::Expr& expr = ast.node(id);
  const bool is_call = expr.kind == cel::ExprKind::kCall;
  const bool is_logic =
      is_call && (expr.name == "_&&_" || expr.name == "_||_" || expr.name == "!_");
  if (is_condition && !is_logic && expr.begin < expr.end && expr.kind != cel::ExprKind::kConst)
    out.push_back(id);
  if (expr.kind == cel::ExprKind::kComprehension) {
    CollectConditions(ast, ast.comprehension(expr).range, false, out);
    CollectConditions(ast, ast.comprehension(expr).step, false, out);
  }
  if (expr.target != cel::kNoExpr) CollectConditions(ast, expr.target, false, out);
  bool decides = is_call && expr.name == "_?_:_";
  for (const cel::Child& child : ast.children(expr))
    CollectConditions(ast, child.expr, std::exchange(decides, false) || is_logic, out);
}

// Returns true if an expression with this role makes a decision, instead of computing a value.
bool IsCondition(model::Role role) {
  using enum model::Role;
  return role != kVariable && role != kApplyConfiguration && role != kJsonPatch &&
         role != kGeneration;
}

// Removes list indexes and Pod template prefixes, so that a condition has the same text for every
// list item and every Pod controller.
std::string GeneralText(std::string text) {
  for (const std::string_view step : {"spec.jobTemplate.", "spec.template."}) {
    for (std::size_t at = 0; (at = text.find(step, at)) != std::string::npos;)
      text.erase(at, step.size());
  }
  for (std::size_t at = 0; (at = text.find('[', at)) != std::string::npos;) {
    const std::size_t end = text.find_first_not_of("0123456789", ++at);
    if (end != std::string::npos && text[end] == ']') text.erase(at, end - at);
  }
  return text;
}

}  // namespace

std::size_t ConditionLog::NumberOf(const policy::PolicyInfo& policy, const std::string& path,
                                   const std::string& key, const std::string& text) {
  const auto [known, is_new] = numbers_.try_emplace(
      policy.kind + '\n' + policy.ns + '\n' + policy.name + '\n' + path + '\n' + key,
      conditions_.size());
  if (is_new) conditions_.push_back({&policy, path, text});
  return known->second;
}

void ConditionLog::Note(std::size_t number, bool holds) {
  (holds ? conditions_[number].was_true : conditions_[number].was_false) = true;
  outcomes_.push_back((2 * number) + (holds ? 1 : 0));
}

void ConditionLog::Observe(const policy::ObservedExpression& expression,
                           cel::Activation& activation, policy::RequestContext& context) {
  const std::optional<model::Role> role = model::RoleAt(expression.path);
  if (expression.program == nullptr || !role || role == model::Role::kMessage ||
      role == model::Role::kAuditAnnotation)
    return;
  const cel::Ast& ast = expression.program->checked().ast;
  const auto [known, is_new] = programs_.try_emplace(expression.program);
  if (is_new) {
    std::vector<cel::ExprId> parts;
    CollectConditions(ast, ast.root, IsCondition(*role), parts);
    for (std::size_t i = 0; i < parts.size(); ++i) {
      const std::string key = std::to_string(i) + "/" + std::to_string(parts.size());
      known->second.emplace_back(parts[i], NumberOf(*expression.policy, expression.path, key,
                                                    cel::Unparse(ast, parts[i])));
    }
  }
  if (known->second.empty()) return;
  cel::Trace trace;
  cel::EvalOptions options;
  options.host = &context;
  options.trace = &trace;
  const std::size_t generated = context.generated.size();
  cel::Evaluate(*expression.program, activation, context.arena, options);
  context.generated.resize(generated);
  for (const auto& [id, number] : known->second) {
    if (const std::optional<bool> held = trace.AlwaysHeld(id)) Note(number, *held);
  }
}

void ConditionLog::ObserveComparison(const policy::ObservedComparison& comparison) {
  const std::string text = GeneralText(comparison.text);
  const std::size_t number = NumberOf(*comparison.policy, comparison.path, text, text);
  // A pattern's map or list is reported only when the object lacks it, so assume that the condition
  // has also been true.
  if (comparison.is_shape) conditions_[number].was_true = true;
  Note(number, comparison.holds);
}

std::vector<Condition> ConditionLog::OneSided() const {
  std::vector<Condition> out = conditions_;
  std::erase_if(out, [](const Condition& one) { return one.was_true && one.was_false; });
  return out;
}

}  // namespace portcullis::search
