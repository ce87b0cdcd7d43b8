#include "policy/kyverno/cel/validating.h"

#include <string>

#include "cel/kyverno/authz.h"
#include "model/cel_spec.h"
#include "policy/common/expression.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/cel/evaluate.h"
#include "policy/kyverno/cel/load.h"
#include "policy/kyverno/cel/outage.h"
#include "policy/kyverno/cel/validating_exceptions.h"
#include "policy/kyverno/common/controller_requests.h"
#include "policy/kyverno/common/exempt_containers.h"

namespace portcullis::policy::kyverno {
namespace {

cel::AuthzMode ModeOf(const PolicyCommon& policy) {
  return policy.mode == Mode::kHttp ? cel::AuthzMode::kHttp : cel::AuthzMode::kEnvoy;
}

class PolicyRun {
 public:
  PolicyRun(const ValidatingPolicy& policy, RequestContext& context, Evaluation& out)
      : policy_(policy), context_(context), activation_(policy, context), out_(out) {}

  void Evaluate() {
    const doc::Value request =
        cel::CompleteAuthzRequest(ModeOf(policy_), context_.request.object, context_.arena);
    activation_.Bind("object", request);
    using State = ConditionsResult::State;
    const ConditionsResult conditions = activation_.EvaluateConditions(policy_.match_conditions);
    if (conditions.state == State::kError && (policy_.fail || context_.arena.has_refused())) {
      return Set(Outcome::kError, conditions.error);
    }
    if (conditions.state != State::kTrue) return Set(Outcome::kSkip, "request does not match");
    activation_.BindVariables();
    for (std::size_t i = 0; i < policy_.answers.size(); ++i) {
      const doc::Value value = activation_.ValueOf(policy_.answers[i]);
      if (value.is_null()) continue;
      out_.path = ItemPath("spec.validations", i, "expression", context_.arena);
      out_.expression = policy_.answers[i].source;
      return Answer(value);
    }
    Set(Outcome::kSkip, "request does not match");
  }

 private:
  void Answer(const doc::Value& value) {
    cel::AuthzAnswer answer;
    if (value.is_error()) {
      Set(Outcome::kError, cel::ErrorMessage(value));
    } else if (!cel::ReadAuthzAnswer(value, answer)) {
      Set(Outcome::kError, "the expression must return a response or null");
    } else if (answer.allowed) {
      Set(Outcome::kPass, "request allowed");
    } else if (policy_.mode == Mode::kHttp) {
      Set(Outcome::kFail, context_.arena.Join({"request denied, reason: ", answer.reason}));
    } else {
      Set(Outcome::kFail,
          context_.arena.Join({"request denied with status code ", std::to_string(answer.code)}));
    }
  }

  void Set(Outcome outcome, std::string_view message) {
    out_.Set(outcome, policy_.info.name, message);
  }

  const ValidatingPolicy& policy_;
  RequestContext& context_;
  Activation activation_;
  Evaluation& out_;
};

}  // namespace

void CompileAuthz(const doc::Value& spec, ValidatingPolicy& policy, FieldErrors& errors) {
  Scope scope(cel::KyvernoAuthzEnvironment(ModeOf(policy)), policy);
  policy.match_conditions = CompileConditions(spec, "matchConditions", scope, errors);
  if (!errors.enough()) CompileVariables(spec, scope, policy, errors);
  const auto items = model::CelSpec(spec).validations();
  for (std::size_t i = 0; i < items.size() && !errors.enough(); ++i) {
    policy.answers.push_back(scope.Compile(items[i].StringAt("expression"), ResultType::kAny,
                                           Child(Index("spec.validations", i), "expression"),
                                           errors));
  }
}

Evaluation EvaluateAuthz(const ValidatingPolicy& policy, RequestContext& context) {
  Evaluation out(context.arena);
  PolicyRun(policy, context, out).Evaluate();
  return out;
}

namespace {

// Section by section; behind one with problems that are enough, nothing more is looked at.
void CompileSections(const doc::Value& spec, ValidatingPolicy& policy, FieldErrors& errors) {
  Scope scope(cel::KyvernoPolicyKind::kValidating, policy);
  policy.match_conditions = CompileConditions(spec, "matchConditions", scope, errors);
  CompileVariables(spec, scope, policy, errors);
  if (!errors.enough()) policy.validations = CompileValidations(spec, scope, errors);
  if (policy.mode != Mode::kJson) CompileAuditAnnotations(spec, scope, policy, errors);
}

class ValidatingLoader final : public KindLoader {
 public:
  Verb verb() const override { return Verb::kValidate; }
  std::span<const Field> fields() const override { return kValidatingPolicyFields; }

  std::unique_ptr<PolicyCommon> Copy(const PolicyCommon& policy) const override {
    return std::make_unique<ValidatingPolicy>(static_cast<const ValidatingPolicy&>(policy));
  }
  std::unique_ptr<PolicyCommon> Load(const doc::Value& object, base::Arena& /*arena*/,
                                     FieldErrors& errors) const override {
    auto policy = std::make_unique<ValidatingPolicy>();
    LoadCommon(object, *policy, errors);
    if (errors.enough()) return policy;
    if (policy->mode == Mode::kHttp || policy->mode == Mode::kEnvoy) {
      CompileAuthz(SpecOf(object), *policy, errors);
      return policy;
    }
    CompileSections(SpecOf(object), *policy, errors);
    if (!errors.enough() && policy->mode == Mode::kKubernetes) RequireRules(*policy, errors);
    return policy;
  }

  Status Refusal(const FieldErrors& errors, base::Arena& arena) const override {
    return RefusalOf(errors, "validating policy compiler 1.0 error: failed to compile policy",
                     arena);
  }

  std::unique_ptr<KindSet> Build(PolicyList policies) const override {
    return std::make_unique<ValidatingSet>(std::move(policies));
  }
};

}  // namespace

std::unique_ptr<KindLoader> NewValidatingLoader() { return std::make_unique<ValidatingLoader>(); }

namespace {

Validation CompileValidation(const doc::Value& value, const std::string& path, const Scope& scope,
                             FieldErrors& errors) {
  Validation out;
  out.expression = scope.Compile(value.StringAt("expression"), ResultType::kBool,
                                 Child(path, "expression"), errors);
  out.message = value.StringAt("message");
  const std::string_view message = value.StringAt("messageExpression");
  if (!errors.enough() && !message.empty()) {
    out.message_expression =
        scope.Compile(message, ResultType::kString, Child(path, "messageExpression"), errors);
  }
  return out;
}

// A message expression that fails is its own message; only an empty text falls back.
ValidationResult ViolationOf(const Validation& validation, std::size_t index,
                             Activation& activation, base::Arena& arena) {
  ValidationResult out{index, doc::Value::Bool(false), validation.message};
  if (validation.message_expression) {
    const doc::Value value = activation.ValueOf(validation.message_expression);
    if (value.is_error()) {
      out.message_error = cel::ErrorMessage(value);
      out.message = arena.Join({"failed to evaluate message expression: ", out.message_error});
    } else if (value.is_string()) {
      out.message = value.as_string();
    }
  }
  if (out.message.empty())
    out.message = arena.Join({"CEL expression validation failed at index ", std::to_string(index)});
  return out;
}

}  // namespace

std::vector<Validation> CompileValidations(const doc::Value& spec, const Scope& scope,
                                           FieldErrors& errors) {
  std::vector<Validation> out;
  const auto items = model::CelSpec(spec).validations();
  for (std::size_t i = 0; i < items.size() && !errors.enough(); ++i) {
    out.push_back(CompileValidation(items[i], Index("spec.validations", i), scope, errors));
  }
  return out;
}

ValidationResult EvaluateValidations(const std::vector<Validation>& validations, std::size_t first,
                                     Activation& activation, base::Arena& arena,
                                     bool ignores_errors) {
  ValidationResult out{validations.size(), doc::Value::Bool(true), {}};
  for (std::size_t i = first; i < validations.size(); ++i) {
    const doc::Value value = activation.ValueOf(validations[i].expression);
    if (value.is_bool() && value.as_bool()) continue;
    // An exception's unusable value must not turn a violation into an error that is ignored.
    if (!value.is_error() ||
        (ignores_errors && activation.IsFalseWithoutGrants(validations[i].expression)))
      return ViolationOf(validations[i], i, activation, arena);
    if (!out.value.is_error()) out = {i, value, {}};
    if (!ignores_errors) break;
  }
  return out;
}

namespace {

class ValidatingEvaluateRun {
 public:
  // `policy`: the policy itself or the variant that applies.
  ValidatingEvaluateRun(const ValidatingPolicy& policy, RequestContext& context, Evaluation& out)
      : policy_(policy), context_(context), activation_(policy, context), out_(out) {}

  // `leave_out`, if not null, takes the exempt containers from what the validations see.
  void Evaluate(bool with_exceptions, const LeaveOutContainers* leave_out) {
    const Grants grants = with_exceptions
                              ? GrantsOf(policy_, Effect::kAdmits, activation_, context_, out_)
                              : Grants(context_.arena);
    if (context_.observer != nullptr) Show(grants);
    if (grants.full) return Exempt(grants, out_);
    activation_.BindExceptions(grants.images, grants.allowed_values);

    using State = ConditionsResult::State;
    const ConditionsResult conditions = activation_.EvaluateConditions(policy_.match_conditions);
    if (conditions.state == State::kError && (policy_.fail || context_.arena.has_refused()))
      return ContextError(conditions.error);
    if (conditions.state != State::kTrue) {
      out_.path =
          ItemPath("spec.matchConditions", conditions.decided, "expression", context_.arena);
      return out_.Set(Outcome::kSkip, "", "skip");
    }
    if (leave_out == nullptr) return Validate(grants.control_message);
    CheckedRequest rest = (*leave_out)(context_.request);
    RequestContext inner(rest.request, context_);
    inner.image_session = context_.image_session;
    ValidatingEvaluateRun checks(policy_, inner, out_);
    checks.activation_.BindExceptions(grants.images, grants.allowed_values);
    checks.Validate(grants.control_message);
  }

 private:
  void Validate(std::string_view control_message) {
    activation_.BindVariables();
    std::string_view error;
    // An error that will be ignored or skipped must not hide a violation.
    const bool ignores_errors = !policy_.fail || (policy_.group == autogen::Group::kExtract &&
                                                  LacksImage(context_.request));
    const ValidationResult result =
        EvaluateValidations(policy_.validations, context_.first_validation, activation_,
                            context_.arena, ignores_errors);
    if (result.index == policy_.validations.size()) {
      if (!Annotate(policy_, activation_, "'", out_, error)) return ContextError(error);
      return out_.Set(Outcome::kPass, "", "success");
    }
    if (result.value.is_error()) {
      RuntimeError(cel::ErrorMessage(result.value));
    } else if (Annotate(policy_, activation_, "'", out_, error) || ignores_errors) {
      // Under Ignore, an annotation's error would admit the violation.
      out_.message_error = result.message_error;
      out_.Set(Outcome::kFail, "", control_message.empty() ? result.message : control_message);
    } else {
      RuntimeError(error);
    }
    Explain(policy_.validations[result.index], result.index);
  }

  void Show(const Grants& grants) {
    ExpressionDisplay display(policy_, grants, context_);
    display.ShowCommon();
    for (std::size_t i = 0; i < policy_.validations.size(); ++i) {
      const std::string path = Index("spec.validations", i);
      display.Show(Child(path, "expression"), policy_.validations[i].expression);
      display.Show(Child(path, "messageExpression"), policy_.validations[i].message_expression);
    }
  }

  // What decided, in the policy and in the resource.
  void Explain(const Validation& validation, std::size_t index) {
    out_.path = ItemPath("spec.validations", index, "expression", context_.arena);
    out_.expression = validation.expression.source;
    Blame(validation.expression, activation_, context_, out_);
    constexpr std::string_view kIndex = "cel.validationIndex";
    for (const auto& [key, value] : out_.properties) {
      if (key == kIndex) return;  // an annotation of that name stays
    }
    out_.properties.emplace_back(kIndex, context_.arena.CopyString(std::to_string(index)));
  }

  void RuntimeError(std::string_view error) { out_.Set(Outcome::kError, "", {"error: ", error}); }
  void ContextError(std::string_view error) {
    out_.Set(Outcome::kError, "evaluation", {"failed to load context: ", error});
  }

  const ValidatingPolicy& policy_;
  RequestContext& context_;
  Activation activation_;
  Evaluation& out_;
};

// Whether the request passes the rule without any exception.
bool PassesUnaided(const ValidatingPolicy& rule, RequestContext& context,
                   const LeaveOutContainers* leave_out) {
  match::AdmissionRequest request = context.request;
  RequestContext inner(request, context);
  inner.observer = nullptr;
  Evaluation result(context.arena);
  ValidatingEvaluateRun(rule, inner, result).Evaluate(/*with_exceptions=*/false, leave_out);
  return result.outcome == Outcome::kPass || result.outcome == Outcome::kSkip;
}

Evaluation EvaluateOnce(const ValidatingPolicy& policy, RequestContext& context,
                        const LeaveOutContainers* leave_out) {
  Evaluation out(context.arena);
  const PolicyCommon* applicable = Applicable(policy, context, out);
  if (applicable == nullptr) return out;
  const auto& rule = static_cast<const ValidatingPolicy&>(*applicable);
  const auto run = [&](RequestContext& request) {
    Evaluation result(request.arena);
    ValidatingEvaluateRun(rule, request, result).Evaluate(/*with_exceptions=*/true, leave_out);
    if (!result.used.empty() && rule.exceptions.front().exception->scope.is_weighed &&
        PassesUnaided(rule, request, leave_out))
      result.used.clear();
    return result;
  };
  const auto evaluate = [&](RequestContext& request) {
    return EvaluateDespiteOutage(rule, request, run);
  };
  if (rule.group == autogen::Group::kExtract)
    return EvaluatePodTemplates(context, evaluate, !rule.fail);
  return evaluate(context);
}

}  // namespace

Evaluation EvaluateValidating(const ValidatingPolicy& policy, RequestContext& context) {
  const bool is_plain = policy.container_exceptions.empty() &&
                        RejudgedContainer(policy.self_service, context.request).empty();
  if (is_plain || IsScopeCheck(context)) return EvaluateOnce(policy, context, nullptr);
  return EvaluateWithoutContainers(
      policy, context, [&](RequestContext& request, const LeaveOutContainers* leave_out) {
        return EvaluateOnce(policy, request, leave_out);
      });
}

void ValidatingSet::Evaluate(Phase /*phase*/, std::span<const std::uint32_t> candidates,
                             RequestContext& context, Verdict& verdict) const {
  WebhookAnswer answer(context, verdict);
  for (const std::uint32_t number : candidates) {
    const auto& policy = static_cast<const ValidatingPolicy&>(*policies_[number]);
    if (policy.mode != Mode::kKubernetes) continue;
    context.StartPolicy(policy.info);
    const Evaluation evaluation = EvaluateValidating(policy, context);
    if (!evaluation.matched) continue;
    answer.Add(policy, evaluation);
    AddRow(policy, policy.info, evaluation, verdict);
  }
  answer.Finish();
}

void ValidatingSet::ValidateDocument(DocumentForm form, RequestContext& context,
                                     Verdict& verdict) const {
  const Mode wanted = form == DocumentForm::kAny           ? Mode::kJson
                      : form == DocumentForm::kHttpRequest ? Mode::kHttp
                                                           : Mode::kEnvoy;
  for (const auto& item : policies_) {
    if (item->mode != wanted) continue;
    const auto& policy = static_cast<const ValidatingPolicy&>(*item);
    AddRow(policy, policy.info,
           wanted == Mode::kJson ? EvaluateValidating(policy, context)
                                 : EvaluateAuthz(policy, context),
           verdict);
  }
}

}  // namespace portcullis::policy::kyverno
