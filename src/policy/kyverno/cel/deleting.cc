#include "policy/kyverno/cel/deleting.h"

#include <algorithm>

#include "cel/kyverno/contexts.h"
#include "go/time.h"
#include "policy/common/expression.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/cel/evaluate.h"
#include "policy/kyverno/cel/http_status.h"
#include "policy/kyverno/cel/load.h"

namespace portcullis::policy::kyverno {
namespace {

void LoadSchedule(const doc::Value& spec, DeletingPolicy& policy, FieldErrors& errors) {
  const std::string_view schedule = spec.StringAt("schedule");
  if (schedule.empty()) return errors.Required("spec.schedule", "schedule is required");
  auto parsed = functions::CronSchedule::Parse(schedule);
  if (parsed.ok()) {
    policy.schedule = parsed.value();
    return;
  }
  errors.Invalid("spec.schedule", schedule,
                 "schedule spec in the deletingPolicy is not in proper cron format: " +
                     parsed.error().message);
}

void LoadPropagation(const doc::Value& spec, DeletingPolicy& policy, FieldErrors& errors) {
  policy.propagation = spec.StringAt("deletionPropagationPolicy");
  const std::string& name = policy.propagation;
  if (name.empty() || name == "Foreground" || name == "Background" || name == "Orphan") return;
  errors.Unsupported("spec.deletionPropagationPolicy", name,
                     {"Foreground", "Background", "Orphan"});
}

class DeletingLoader final : public KindLoader {
 public:
  Verb verb() const override { return Verb::kDelete; }
  std::span<const Field> fields() const override { return kDeletingPolicyFields; }

  std::unique_ptr<PolicyCommon> Copy(const PolicyCommon& policy) const override {
    return std::make_unique<DeletingPolicy>(static_cast<const DeletingPolicy&>(policy));
  }
  std::unique_ptr<PolicyCommon> Load(const doc::Value& object, base::Arena& /*arena*/,
                                     FieldErrors& errors) const override {
    auto policy = std::make_unique<DeletingPolicy>();
    LoadCommon(object, *policy, errors);
    // Objects are looked at on schedule, whatever happens to them.
    IgnoreOperations(policy->constraints);
    policy->deny = false;
    policy->cost_limit = kUnlimitedCost;
    const doc::Value spec = SpecOf(object);
    const bool plain = policy->mode == Mode::kJson;
    LoadPropagation(spec, *policy, errors);
    if (errors.enough()) return policy;
    Scope scope(cel::KyvernoPolicyKind::kDeleting, *policy);
    CompileVariables(spec, scope, *policy, errors);
    if (!errors.enough()) {
      policy->match_conditions = CompileConditions(spec, "conditions", scope, errors);
    }
    if (errors.enough()) return policy;
    HttpUse http;
    for (const auto* list : {&policy->variables, &policy->match_conditions}) {
      for (const NamedExpression& one : *list) http.Add(one.expression);
    }
    policy->ignores_http_status = http.IgnoresStatus();
    if (!plain) RequireRules(*policy, errors);
    LoadSchedule(spec, *policy, errors);
    return policy;
  }

  Status Refusal(const FieldErrors& errors, base::Arena& arena) const override {
    return RefusalOf(errors, "deleting policy compiler 1.0 error: failed to compile policy", arena);
  }

  std::unique_ptr<KindSet> Build(PolicyList policies) const override {
    return std::make_unique<DeletingSet>(std::move(policies));
  }
};

}  // namespace

std::unique_ptr<KindLoader> NewDeletingLoader() { return std::make_unique<DeletingLoader>(); }

namespace {

constexpr std::string_view kPath = "spec.conditions";
constexpr std::int64_t kNanoseconds = 1'000'000'000;

class DeletingRun {
 public:
  DeletingRun(const DeletingPolicy& policy, RequestContext& context, Evaluation& out)
      : policy_(policy), context_(context), activation_(policy, context), out_(out) {}

  void Evaluate() {
    // There is no request, and a Namespace is in itself.
    activation_.Unbind("request");
    activation_.Unbind("oldObject");
    const match::AdmissionRequest& request = context_.request;
    if (request.kind.group.empty() && request.kind.kind == "Namespace") {
      activation_.Bind("namespaceObject", request.object);
    }
    // The policy and its exceptions share the variables, so they must also share `http`.
    const auto ignores_status = [](const Attached& one) {
      return one.exception->ignores_http_status;
    };
    if (policy_.ignores_http_status || std::ranges::any_of(policy_.exceptions, ignores_status))
      activation_.Bind("http", cel::MakeHttpRequiringSuccess(policy_.info.ns, context_.arena));
    activation_.BindVariables();
    const Grants grants = GrantsOf(policy_, Effect::kWrites, activation_, context_, out_);
    if (context_.observer != nullptr)
      ExpressionDisplay(policy_, grants, context_).ShowCommon(kPath);
    if (grants.full) return Exempt(grants, out_);
    if (!grants.error.empty()) return Fail(grants.error);
    activation_.BindExceptions(grants.images, grants.allowed_values);
    using State = ConditionsResult::State;
    const ConditionsResult conditions = activation_.EvaluateConditions(policy_.match_conditions);
    switch (conditions.state) {
      case State::kError:
        return Fail(conditions.error);
      case State::kFalse:
        out_.path = ItemPath(kPath, conditions.decided, "expression", context_.arena);
        out_.expression = policy_.match_conditions[conditions.decided].expression.source;
        Blame(policy_.match_conditions[conditions.decided].expression, activation_, context_, out_);
        return out_.Set(Outcome::kFail, policy_.info.name, {Subject(), " did not match"});
      case State::kTrue:
        out_.Set(Outcome::kPass, policy_.info.name, {Subject(), " matched"});
        AddNextRun();
    }
  }

 private:
  // A payload has no kind.
  std::string_view Subject() const {
    return context_.request.kind.kind.empty() ? "json" : "resource";
  }

  void Fail(std::string_view error) {
    out_.Set(Outcome::kError, policy_.info.name, {"failed to evaluate policy: ", error});
  }

  // When the object goes, as far as the clock of the run can tell.
  void AddNextRun() {
    const provider::Clock* clock = context_.clock();
    if (clock == nullptr || !policy_.schedule) return;
    const std::int64_t now = clock->NowNanoseconds() / kNanoseconds;
    const auto next = policy_.schedule->Next(now);
    if (!next) return;
    out_.properties.emplace_back("nextRun",
                                 context_.arena.CopyString(go::FormatRfc3339({*next, 0, 0})));
  }

  const DeletingPolicy& policy_;
  RequestContext& context_;
  Activation activation_;
  Evaluation& out_;
};

}  // namespace

Evaluation EvaluateDeleting(const DeletingPolicy& policy, RequestContext& context) {
  Evaluation out(context.arena);
  const PolicyCommon* applicable = Applicable(policy, context, out);
  if (applicable == nullptr) return out;
  DeletingRun(policy, context, out).Evaluate();
  return out;
}

void DeletingSet::Evaluate(Phase /*phase*/, std::span<const std::uint32_t> candidates,
                           RequestContext& context, Verdict& verdict) const {
  // An object that is about to go is no candidate.
  if (!context.request.object.is_map()) return;
  for (const std::uint32_t number : candidates) {
    const auto& policy = static_cast<const DeletingPolicy&>(*policies_[number]);
    context.StartPolicy(policy.info);
    const Evaluation evaluation = EvaluateDeleting(policy, context);
    if (!evaluation.matched) continue;
    // An exception may be reported as a pass.
    if (evaluation.outcome == Outcome::kPass && evaluation.exceptions.empty()) {
      verdict.produced.push_back(
          {ProducedObject::Kind::kDeleted, &policy.info, policy.info.name, context.request.object});
    }
    AddRow(policy, policy.info, evaluation, verdict);
  }
}

void DeletingSet::ValidateDocument(DocumentForm form, RequestContext& context,
                                   Verdict& verdict) const {
  if (form != DocumentForm::kAny) return;
  const doc::Value& document = context.request.object;
  // A policy without constraints matches no object of the API.
  if (!document.StringAt("apiVersion").empty() && !document.StringAt("kind").empty()) return;
  for (const auto& item : policies_) {
    if (item->mode != Mode::kJson) continue;
    const auto& policy = static_cast<const DeletingPolicy&>(*item);
    AddRow(policy, policy.info, EvaluateDeleting(policy, context), verdict);
  }
}

}  // namespace portcullis::policy::kyverno
