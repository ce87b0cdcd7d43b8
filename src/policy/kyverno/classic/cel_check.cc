// `validate.cel`: a ValidatingAdmissionPolicy inside of a rule (docs/spec/kyverno-classic.md 6.10).
// It is compiled and evaluated as one, by the family of native policies.

#include <utility>

#include "doc/edit.h"
#include "go/text.h"
#include "policy/kyverno/classic/request_conditions.h"
#include "policy/kyverno/classic/validate.h"
#include "policy/native/common/decode.h"
#include "policy/native/validating/policy.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

// The native policy that the rule stands for.
Value AsNativePolicy(const Value& cel, const Value& conditions, base::Arena& arena) {
  doc::MapBuilder spec;
  const auto copy = [&](std::string_view from, std::string_view to) {
    if (const Value* member = doc::Member(cel, from)) spec.Set(to, *member);
  };
  copy("variables", "variables");
  copy("auditAnnotations", "auditAnnotations");
  copy("paramKind", "paramKind");
  // Kyverno takes any name.
  doc::ListBuilder named;
  for (const Value& item : conditions.is_list() ? conditions.as_list() : std::span<const Value>()) {
    named.Add(doc::WithEntry(arena, item, "name",
                             doc::MakeString(arena, "c" + std::to_string(named.size()))));
  }
  if (named.size() != 0) spec.Set("matchConditions", named.Build(arena));
  // The API server has rules for messages that Kyverno has not, so they are set afterwards.
  doc::ListBuilder validations;
  for (const Value& item : doc::Items(cel, "expressions")) {
    validations.Add(doc::WithoutEntry(arena, item, "message"));
  }
  spec.Set("validations", validations.Build(arena));
  // What cannot be evaluated fails the rule; what the policy does about that is its own affair.
  spec.Set("failurePolicy", Value::String("Fail"));
  doc::MapBuilder constraints;
  const Value any[] = {Value::String("*")};
  doc::MapBuilder rule;
  for (const std::string_view name : {"apiGroups", "apiVersions", "operations"}) {
    rule.Set(name, doc::MakeList(arena, any));
  }
  // The rule has matched already, parts of objects such as `deployments/scale` among others.
  const Value any_part[] = {Value::String("*/*")};
  rule.Set("resources", doc::MakeList(arena, any_part));
  const Value rules[] = {rule.Build(arena)};
  constraints.Set("resourceRules", doc::MakeList(arena, rules));
  spec.Set("matchConstraints", constraints.Build(arena));
  doc::MapBuilder metadata;
  metadata.Set("name", Value::String("rule"));
  doc::MapBuilder policy;
  policy.Set("apiVersion", Value::String("admissionregistration.k8s.io/v1"));
  policy.Set("kind", Value::String("ValidatingAdmissionPolicy"));
  policy.Set("metadata", metadata.Build(arena));
  policy.Set("spec", spec.Build(arena));
  return policy.Build(arena);
}

// Where a field of that native policy stands in the rule.
std::string PathInCelRule(std::string_view native_path) {
  constexpr std::pair<std::string_view, std::string_view> kPlaces[] = {
      {"spec.validations", "validate.cel.expressions"},
      {"spec.matchConditions", "celPreconditions"},
      {"spec", "validate.cel"},
  };
  for (const auto& [from, to] : kPlaces) {
    if (native_path.starts_with(from))
      return std::string(to).append(native_path.substr(from.size()));
  }
  return "validate.cel";
}

class CelCheck final : public Check {
 public:
  CelCheck(const Value& cel, const Value& message, const Value& conditions,
           CompileContext& compile) {
    FieldErrors errors;
    const Value written = AsNativePolicy(cel, conditions, compile.arena);
    policy_.core.by_kyverno = true;
    native::LoadPolicy(native::Decode(written, compile.arena).value, policy_, errors);
    const std::span<const Value> items = doc::Items(cel, "expressions");
    for (std::size_t i = 0; i < policy_.validations.size() && i < items.size(); ++i) {
      // The message of the rule is that of each expression without one.
      const std::string_view own = items[i].StringAt("message");
      policy_.validations[i].message =
          go::TrimSpace(!own.empty() || !message.is_string() ? own : message.as_string());
    }
    if (const Value* ref = doc::Member(cel, "paramRef")) ReadParamRef(*ref);
    compile.cel_reads |= ReadsOf(policy_.core.match_conditions);
    compile.cel_reads |= ReadsOf(policy_.core.variables);
    for (const Validation& validation : policy_.validations)
      compile.cel_reads |= ReadsOf(validation.expression);
    for (const base::Error& error : errors.list()) {
      if (compile_error_.empty()) compile_error_ = error.path + ": " + error.message;
      base::Error& problem = compile.problems.emplace_back(error);
      problem.path = Child(compile.rule_path, PathInCelRule(error.path));
      if (problem.hint.empty()) problem.hint = "the rule fails for every request that it matches";
    }
    unconditional_ = policy_;
    unconditional_.core.match_conditions.clear();
  }

  std::optional<RuleResult> Evaluate(RuleRun& run, const Value& /*subject*/) const override {
    if (!compile_error_.empty()) return RuleResult::Of(Outcome::kFail, compile_error_);
    // Who may write policies in one namespace must not read others by them.
    const std::string& own = run.policy.info.ns;
    if (const std::string& ns = binding_.param_ref.ns; !own.empty() && !ns.empty() && ns != own) {
      return RuleResult::Error(run.Join(
          {"paramRef.namespace \"", ns, "\" is different from policy namespace \"", own, "\""}));
    }
    const native::BindingCore* bindings[] = {&binding_};
    native::PolicyInvocations found =
        native::CollectInvocations(policy_.core, bindings, false, run.request);
    if (!found.errors.empty()) {
      return RuleResult::Error(
          run.Join({"error in parameterized resource: ", found.errors.front().message}));
    }
    if (found.fatal) return RuleResult::Error(found.fatal->message);
    const native::MatchedView view = ViewOf(found.match, run.request);
    // celPreconditions see the exempt containers too.
    const auto evaluate = [&](const native::Invocation& invocation) {
      if (run.whole == nullptr) return native::Evaluate(policy_, invocation, view, run.request);
      RequestContext& whole = run.whole->request;
      const native::MatchedView all = ViewOf(found.match, whole);
      const bool applies =
          native::EvaluateMatchConditions(policy_.core, invocation, all, whole).state ==
          ConditionsResult::State::kTrue;
      return applies ? native::Evaluate(unconditional_, invocation, view, run.request)
                     : native::Evaluate(policy_, invocation, all, whole);
    };
    bool skipped = false;
    for (const native::Invocation& invocation : found.invocations) {
      const native::Evaluation evaluation = evaluate(invocation);
      if (evaluation.skipped) {
        skipped = true;
        continue;
      }
      for (std::size_t i = run.request.first_validation; i < evaluation.decisions.size(); ++i) {
        const native::Decision& decision = evaluation.decisions[i];
        if (!decision.deny) continue;
        RuleResult out = RuleResult::Of(Outcome::kFail, decision.message);
        if (!evaluation.whole) {
          out.rule_path = run.arena().CopyString(Index("validate.cel.expressions", i));
        }
        out.message_error = decision.message_error;
        out.path = decision.path;
        out.coarse_path = decision.coarse_path;
        out.value = decision.value;
        return out;
      }
    }
    if (skipped) return RuleResult::Of(Outcome::kSkip, "cel preconditions not met");
    return RuleResult::Of(Outcome::kPass,
                          run.Join({"Validation rule '", run.rule.name, "' passed."}));
  }

 private:
  void ReadParamRef(const Value& ref) {
    native::ParamRef& out = binding_.param_ref;
    out.present = true;
    out.name = ref.StringAt("name");
    out.ns = ref.StringAt("namespace");
    if (const Value* selector = doc::Member(ref, "selector")) {
      out.selector = match::LabelSelector::Compile(*selector);
    }
    out.deny_if_absent = ref.StringAt("parameterNotFoundAction") != "Allow";
  }

  native::Policy policy_;
  native::Policy unconditional_;  // the same without celPreconditions
  native::BindingCore binding_;
  std::string compile_error_;
};

}  // namespace

std::unique_ptr<const Check> CompileCel(const Value& cel, const Value& message,
                                        const Value& conditions, CompileContext& compile) {
  return std::make_unique<CelCheck>(cel, message, conditions, compile);
}

}  // namespace portcullis::policy::kyverno::classic
