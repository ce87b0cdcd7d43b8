#include "policy/kyverno/cel/load.h"

#include <algorithm>
#include <map>
#include <mutex>

#include "autogen/debugging.h"
#include "cel/syntax/ast.h"
#include "cel/syntax/parser.h"
#include "doc/accessors.h"
#include "model/cel_spec.h"
#include "model/expressions.h"
#include "policy/common/field_errors.h"
#include "policy/common/report_annotations.h"

namespace portcullis::policy::kyverno {
namespace {

constexpr std::string_view kNoRules =
    "a matchConstraints with at least one resource rule is required";

void LoadActions(const model::CelSpec& spec, PolicyCommon& policy, FieldErrors& errors) {
  const auto written = spec.written_actions();
  for (std::size_t i = 0; i < written.size(); ++i) {
    const std::string_view name = written[i].is_string() ? written[i].as_string() : "";
    if (name != "Deny" && name != "Warn" && name != "Audit") {
      errors.Unsupported(Index("spec.validationActions", i), name, {"Deny", "Audit", "Warn"});
    }
  }
  const model::ValidationActions actions = spec.actions();
  policy.deny = actions.deny;
  policy.warn = actions.warn;
  policy.audit = actions.audit;
}

void LoadInfo(const doc::Value& object, PolicyCommon& policy) {
  policy.info.kind = object.StringAt("kind");
  policy.info.type = FindPolicyKind(policy.info.kind);
  const doc::Value* metadata = doc::Member(object, "metadata");
  if (metadata == nullptr) return;
  policy.info.name = metadata->StringAt("name");
  if (policy.info.type->namespaced) {
    policy.info.ns = metadata->StringAt("namespace", "default");
  }
  ReadReportAnnotations(*metadata, policy.info);
}

void LoadEvaluation(const doc::Value& object, PolicyCommon& policy) {
  const auto spec = model::CelSpec::Of(object);
  policy.admission = spec.on_admission();
  policy.info.background_only = !policy.admission;
  policy.background = spec.in_background();
  policy.mode = model::ModeOf(object);
}

std::shared_ptr<cel::VariableTypes> NewVariableTypes() {
  return std::make_shared<cel::VariableTypes>(cel::kKyvernoVariables,
                                              cel::VariableTypes::Precision::kExact);
}

std::shared_ptr<const cel::Env> WithVariableTypes(
    std::shared_ptr<const cel::Env> parent, const std::shared_ptr<cel::VariableTypes>& variables) {
  auto env = std::make_shared<cel::Env>(std::move(parent));
  env->AddProvider(variables);
  env->AddVariable("variables", variables->type());
  return env;
}

// An environment takes 2 KiB, so the policies of a kind share one until they declare a variable.
std::shared_ptr<const cel::Env> SharedWithoutVariables(std::shared_ptr<const cel::Env> of_kind) {
  static std::mutex mutex;
  static std::map<const cel::Env*, std::shared_ptr<const cel::Env>> shared;
  const std::lock_guard lock(mutex);
  std::shared_ptr<const cel::Env>& env = shared[of_kind.get()];
  if (env == nullptr) env = WithVariableTypes(std::move(of_kind), NewVariableTypes());
  return env;
}

}  // namespace

Scope::Scope(cel::KyvernoPolicyKind kind, PolicyCommon& policy)
    : Scope(cel::KyvernoEnvironment(kind, !policy.info.ns.empty()), policy) {}

Scope::Scope(std::shared_ptr<const cel::Env> environment, PolicyCommon& policy)
    : env_(SharedWithoutVariables(std::move(environment))), policy_(policy) {}

Expression Scope::Compile(std::string_view source, ResultType wanted, std::string path,
                          FieldErrors& errors) const {
  Expression out = kyverno::Compile(env_, source, wanted);
  policy_.exception_lists.AddThoseOf(out);
  if (out && std::ranges::count(out.program->variables(), "globalContext") != 0)
    policy_.reads_global_context = true;
  if (!out) AddProblem(out, std::move(path), errors);
  policy_.looks_up_objects = policy_.looks_up_objects || LooksUpObjects(out);
  policy_.info.reads |= ReadsOf(out);
  if (out) out.program->ReleaseTree();
  return out;
}

void Scope::Declare(std::string_view name, const Expression& expression) {
  if (variables_ == nullptr) {
    variables_ = NewVariableTypes();
    env_ = WithVariableTypes(env_, variables_);
  }
  variables_->Declare(name, expression ? &expression.program->result_type() : &cel::types::kDyn);
}

doc::Value SpecOf(const doc::Value& object) { return doc::MapAt(object, "spec"); }

void LoadCommon(const doc::Value& object, PolicyCommon& policy, FieldErrors& errors) {
  LoadInfo(object, policy);
  CheckObjectName(object, errors);
  const doc::Value spec = SpecOf(object);
  const model::CelSpec decoded(spec);
  const std::string_view failure = decoded.failure_policy();
  policy.fail = !decoded.ignores_errors();
  policy.info.fails_open = !policy.fail;
  if (!failure.empty() && failure != "Ignore" && failure != "Fail") {
    errors.Unsupported("spec.failurePolicy", failure, {"Fail", "Ignore"});
  }
  LoadActions(decoded, policy, errors);
  LoadEvaluation(object, policy);
  if (const model::Constraints constraints = decoded.constraints()) {
    base::Arena arena;
    const auto extended = autogen::ConstraintsWithDebugging(policy.info.kind, spec, arena);
    policy.has_added_debugging = extended.has_value();
    policy.constraints = match::MatchResources::FromValue(extended.value_or(constraints.written()));
  }
}

std::vector<NamedExpression> CompileConditions(const doc::Value& spec, std::string_view member,
                                               const Scope& scope, FieldErrors& errors) {
  std::vector<NamedExpression> out;
  const auto conditions = doc::Items(spec, member);
  const std::string path = Child("spec", member);
  out.reserve(conditions.size());
  for (std::size_t i = 0; i < conditions.size(); ++i) {
    out.push_back({std::string(conditions[i].StringAt("name")),
                   scope.Compile(conditions[i].StringAt("expression"), ResultType::kBool,
                                 Child(Index(path, i), "expression"), errors)});
  }
  return out;
}

void CompileVariables(const doc::Value& spec, Scope& scope, PolicyCommon& policy,
                      FieldErrors& errors) {
  const auto variables = model::CelSpec(spec).variables();
  for (std::size_t i = 0; i < variables.size() && !errors.enough(); ++i) {
    NamedExpression variable{
        std::string(variables[i].StringAt("name")),
        scope.Compile(variables[i].StringAt("expression"), ResultType::kAny,
                      Child(Index("spec.variables", i), "expression"), errors)};
    scope.Declare(variable.name, variable.expression);
    policy.variables.push_back(std::move(variable));
  }
}

void CompileAuditAnnotations(const doc::Value& spec, const Scope& scope, PolicyCommon& policy,
                             FieldErrors& errors) {
  const auto annotations = model::CelSpec(spec).audit_annotations();
  for (std::size_t i = 0; i < annotations.size() && !errors.enough(); ++i) {
    policy.audit_annotations.push_back(
        {std::string(annotations[i].StringAt("key")),
         scope.Compile(annotations[i].StringAt("valueExpression"), ResultType::kStringOrNull,
                       Child(Index("spec.auditAnnotations", i), "valueExpression"), errors)});
  }
}

void IgnoreOperations(match::MatchResources& constraints) {
  constexpr std::uint8_t kAll = (1U << match::kOperationCount) - 1;
  for (auto* rules : {&constraints.rules, &constraints.exclude_rules}) {
    for (match::Rule& rule : *rules) rule.operations = kAll;
  }
}

void RequireRules(const PolicyCommon& policy, FieldErrors& errors) {
  if (policy.constraints.rules.empty()) errors.Required("spec.matchConstraints", kNoRules);
}

Status RefusalOf(const FieldErrors& errors, std::string_view compiler, base::Arena& arena) {
  Status out;
  out.code = 400;
  out.has_details = false;
  const auto& list = errors.list();
  const bool compiled =
      !compiler.empty() && std::any_of(list.begin(), list.end(), [](const base::Error& error) {
        return error.code == base::ErrorCode::kInvalid;
      });
  std::string message;
  if (compiled) message = "<nil>: Internal error: " + std::string(compiler);
  for (const base::Error& error : list) {
    if (!message.empty()) message += ", ";
    message += error.path + ": " + error.message;
  }
  if (compiled || list.size() > 1) message = "[" + message + "]";
  out.message = arena.CopyString(message);
  return out;
}

namespace {

constexpr std::string_view kHttp = "http";

bool NamesHttp(std::string_view source) {
  if (source.find(kHttp) == std::string_view::npos) return false;
  cel::Ast ast;
  if (!cel::ParseAny(source, ast)) return false;
  for (cel::ExprId id = 1; id < ast.size(); ++id) {
    const cel::Expr& node = ast.node(id);
    if (node.kind == cel::ExprKind::kIdent && node.name == kHttp) return true;
  }
  return false;
}

}  // namespace

bool UsesHttp(const doc::Value& spec) {
  return std::ranges::any_of(model::ExpressionsOf(spec), NamesHttp, &model::Expression::source);
}

}  // namespace portcullis::policy::kyverno
