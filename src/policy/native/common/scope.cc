#include "policy/native/common/scope.h"

#include <algorithm>
#include <array>
#include <set>

#include "cel/check/environments.h"
#include "cel/check/schema_types.h"
#include "go/text.h"
#include "schema/kubernetes_version.h"
#include "schema/names.h"

namespace portcullis::policy::native {
namespace {

constexpr std::size_t kMaxMatchConditions = 64;

// The API server's words.
std::string WordProblem(const ExpressionProblem& problem) {
  switch (problem.kind) {
    case ExpressionProblem::Kind::kCompile:
      return "compilation failed: " + std::string(problem.message);
    case ExpressionProblem::Kind::kProgram:
      return "program instantiation failed: " + std::string(problem.message);
    case ExpressionProblem::Kind::kResult:
      break;
  }
  const std::vector<std::string> names = ResultNames(problem.wanted);
  std::string text = "must evaluate to ";
  if (names.size() == 1) {
    text += names[0];
  } else {
    text += "one of [";
    for (const std::string& name : names) text += (&name == names.data() ? "" : " ") + name;
    text += ']';
  }
  return text + " but got " + std::string(problem.got);
}

// A CEL identifier that is no reserved word (docs/spec/kubernetes-admission.md 2.3).
bool IsVariableName(std::string_view name) {
  static constexpr std::array<std::string_view, 21> kReserved = {
      "true",     "false",   "null",      "in",       "as",  "break",  "const",
      "continue", "else",    "for",       "function", "if",  "import", "let",
      "loop",     "package", "namespace", "return",   "var", "void",   "while"};
  return schema::IsCIdentifier(name) &&
         std::find(kReserved.begin(), kReserved.end(), name) == kReserved.end();
}

}  // namespace

struct PolicyScope::Impl {
  bool params = false;
  bool by_kyverno = false;
  std::shared_ptr<cel::VariableTypes> variables;  // null: `variables` is undeclared
  // With `variables`, by [authorizer][mutation].
  std::array<std::array<std::shared_ptr<const cel::Env>, 2>, 2> children;

  std::shared_ptr<const cel::Env> Environment(Place place) {
    const bool authorizer = place != Place::kMessage;
    const bool mutation = place == Place::kMutation;
    cel::AdmissionOptions options;
    options.has_params = params;
    options.has_authorizer = authorizer;
    options.has_request_resource = authorizer;
    options.map_types = mutation;
    options.or_value_of_any = by_kyverno;
    // Kyverno brings its own libraries, whatever the cluster's version.
    constexpr int kLibrariesOfKyverno = 36;
    options.version = by_kyverno ? kLibrariesOfKyverno : schema::NewExpressionsVersion();
    std::shared_ptr<const cel::Env> parent = cel::AdmissionEnvironment(options);
    if (variables == nullptr || place == Place::kMatchCondition) return parent;
    std::shared_ptr<const cel::Env>& child = children[authorizer ? 1 : 0][mutation ? 1 : 0];
    if (child == nullptr) {
      auto made = std::make_shared<cel::Env>(std::move(parent));
      made->AddProvider(variables);
      made->AddVariable("variables", variables->type());
      child = std::move(made);
    }
    return child;
  }
};

PolicyScope::PolicyScope(bool has_params, bool by_kyverno) : impl_(std::make_unique<Impl>()) {
  impl_->params = has_params;
  impl_->by_kyverno = by_kyverno;
}

PolicyScope::~PolicyScope() = default;

Expression PolicyScope::Compile(Place place, std::string_view source, ResultType wanted) {
  return CompileExpression(impl_->Environment(place), source, wanted, WordProblem);
}

Expression PolicyScope::CompileTrimmed(Place place, std::string_view source, ResultType wanted) {
  Expression out = Compile(place, source, wanted);
  const std::string_view trimmed = go::TrimSpace(source);
  return out.error.empty() || trimmed == source ? std::move(out) : Compile(place, trimmed, wanted);
}

void PolicyScope::DeclareNoVariables() {
  impl_->variables = std::make_shared<cel::VariableTypes>();
}

std::vector<NamedExpression> PolicyScope::DeclareVariables(const doc::Value& variables,
                                                           std::string_view path,
                                                           FieldErrors& errors) {
  std::vector<NamedExpression> out;
  if (!variables.is_list() || variables.size() == 0) return out;
  impl_->variables = std::make_shared<cel::VariableTypes>();
  const auto items = variables.as_list();
  for (std::size_t i = 0; i < items.size(); ++i) {
    const std::string item_path = Index(path, i);
    const std::string_view name = items[i].StringAt("name");
    const std::string_view source = items[i].StringAt("expression");
    if (go::IsBlank(name)) {
      errors.Required(Child(item_path, "name"), "name is not specified");
    } else if (!IsVariableName(name)) {
      errors.Invalid(Child(item_path, "name"), name, "must be a valid CEL identifier");
    }
    if (go::IsBlank(source)) {
      errors.Required(Child(item_path, "expression"), "expression is not specified");
      continue;
    }
    Expression expression = Compile(Place::kVariable, source, ResultType::kAny);
    ReportExpression(expression, Child(item_path, "expression"), errors);
    impl_->variables->Declare(
        name, expression.program == nullptr ? nullptr : &expression.program->result_type());
    out.push_back({std::string(name), std::move(expression)});
  }
  return out;
}

std::vector<NamedExpression> LoadMatchConditions(PolicyScope& scope, const doc::Value& conditions,
                                                 std::string_view path, FieldErrors& errors) {
  std::vector<NamedExpression> out;
  if (!conditions.is_list()) return out;
  const auto items = conditions.as_list();
  if (items.size() > kMaxMatchConditions) {
    errors.TooMany(std::string(path), items.size(), kMaxMatchConditions);
  }
  std::set<std::string_view> names;
  for (std::size_t i = 0; i < items.size(); ++i) {
    const std::string item_path = Index(path, i);
    const std::string_view source = items[i].StringAt("expression");
    const std::string_view name = items[i].StringAt("name");
    if (go::IsBlank(source)) {
      errors.Required(Child(item_path, "expression"));
    } else {
      Expression expression =
          scope.CompileTrimmed(Place::kMatchCondition, source, ResultType::kBool);
      ReportExpression(expression, Child(item_path, "expression"), errors);
      out.push_back({std::string(name), std::move(expression)});
    }
    if (name.empty()) {
      errors.Required(Child(item_path, "name"));
      continue;
    }
    for (const std::string& message : schema::ValidateQualifiedName(name)) {
      errors.Invalid(Child(item_path, "name"), name, message);
    }
    if (!names.insert(name).second) errors.Duplicate(Child(item_path, "name"), name);
  }
  return out;
}

void ReportExpression(const Expression& expression, std::string path, FieldErrors& errors) {
  if (expression.error.empty()) return;
  if (expression.internal_error) {
    errors.Internal(std::move(path), expression.error);
  } else {
    errors.Invalid(std::move(path), expression.source, expression.error);
  }
  errors.HelpWithLast(expression.help);
}

}  // namespace portcullis::policy::native
