#include "policy/kyverno/classic/validate_exceptions.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "policy/kyverno/common/exempt_containers.h"

namespace portcullis::policy::kyverno::classic {
namespace {

bool HasWeighedExceptions(const Policy& policy) {
  return !policy.exceptions.empty() && policy.exceptions.front()->scope.is_weighed;
}

// One rule on one request.
class RepeatedValidation {
 public:
  RepeatedValidation(const Policy& policy, const Rule& rule, Context& variables,
                     RequestContext& context)
      : policy_(policy), rule_(rule), variables_(variables), context_(context) {
    // Containers are the same in a Pod and in its controllers, so the author's rule names them all.
    const auto own = std::ranges::find_if(policy.rules, [&](const auto& other) {
      return other->computed.source == rule.computed.source && !other->computed.generated;
    });
    for (const auto& exception : policy.container_exceptions) {
      if (exception->Names(key_, rule.name) ||
          (own != policy.rules.end() && exception->Names(key_, (*own)->name)))
        exceptions_.push_back(exception.get());
    }
  }

  // Adds the result, if there is one. True if the rule applied, as `applyRules: One` asks.
  bool Run(RuleAnswers& out) {
    ExceptionScopes scopes;
    for (const Exception* exception : exceptions_) scopes.push_back(&exception->scope);
    std::vector<std::optional<RuleResult>> results;
    const ContainerDecision decision = DecideWithoutContainers(
        context_, policy_.self_service, scopes,
        [this](RequestContext& request) { return Granted(request); },
        [&](RequestContext& request) {
          const auto& result = results.emplace_back(Evaluate(request, /*with_exceptions=*/true));
          return result ? result->outcome : Outcome::kSkip;
        });
    std::optional<RuleResult> result = results[decision.evaluation];
    if (result && !result->exceptions.empty() && HasWeighedExceptions(policy_)) Weigh(*result);
    if (decision.is_exempt()) result = RuleResult::Of(Outcome::kSkip, {});
    if (!result) return false;
    Describe(decision, *result);
    out.push_back({&rule_, *result});
    return decision.outcome == Outcome::kPass || decision.outcome == Outcome::kFail;
  }

 private:
  std::optional<RuleResult> Evaluate(RequestContext& request, bool with_exceptions) {
    std::optional<Context> own;
    if (&request != &context_) own.emplace(request);
    if (request.request.operation != context_.request.operation) own->KeepOperation();
    RuleAnswers answers{base::ArenaAllocator<RuleAnswer>(request.arena)};
    PolicyRun run(policy_, own ? *own : variables_, request);
    if (!with_exceptions) run.IgnoreExceptions();
    run.Evaluate(RuleKind::kValidate, answers, [this](const Rule& one) { return &one == &rule_; });
    if (answers.empty()) return std::nullopt;
    return answers.front().result;
  }

  ExceptionScopes Granted(RequestContext& request) {
    Context variables(request);
    const Subject subject = SubjectOf(request, variables.requester());
    const ExceptedRule rule{.policy = key_, .name = rule_.name, .terms = policy_.self_service};
    const bool explains = request.explain_failures && !std::exchange(has_asked_, true);
    ExceptionScopes granted;
    TenantBudget budget;
    for (const Exception* exception : exceptions_) {
      const ExceptionAnswer answer = Ask(*exception, rule, subject, variables, budget, explains);
      if (answer.state == ExceptionAnswer::State::kApplies) {
        granted.push_back(&exception->scope);
      } else if (explains && !answer.why.empty()) {
        withheld_.push_back(request.arena.Join({exception->scope.key, ": ", answer.why}));
      }
    }
    return granted;
  }

  void Weigh(RuleResult& result) {
    match::AdmissionRequest request = context_.request;
    RequestContext inner(request, context_);
    inner.observer = nullptr;
    inner.silences = nullptr;
    const std::optional<RuleResult> bare = Evaluate(inner, /*with_exceptions=*/false);
    if (!bare || bare->outcome == Outcome::kPass || bare->outcome == Outcome::kSkip)
      result.used.emplace();
  }

  void Describe(const ContainerDecision& decision, RuleResult& result) {
    base::Arena& arena = context_.arena;
    result.message = decision.Message(result.message, arena);
    result.path = decision.Path(result.path, arena);
    if (result.outcome == Outcome::kFail) {
      if (!decision.withheld.empty()) withheld_.push_back(decision.withheld);
      withheld_.insert(withheld_.end(), result.withheld.begin(), result.withheld.end());
      result.withheld = withheld_;
    }
    if (decision.left_out.empty()) return;
    const TextList keys = decision.Exceptions(arena);
    result.used = keys;
    if (decision.is_exempt()) result.exceptions = *result.used;
    TextPairs properties{base::ArenaAllocator<TextPair>(arena)};
    properties.assign(result.properties.begin(), result.properties.end());
    properties.emplace_back(kExemptContainers, decision.Containers(arena));
    result.properties = properties;
  }

  const Policy& policy_;
  const Rule& rule_;
  Context& variables_;
  RequestContext& context_;
  const std::string key_ = policy_.Key();
  std::vector<const Exception*> exceptions_;
  bool has_asked_ = false;
  TextList withheld_{base::ArenaAllocator<std::string_view>(context_.arena)};
};

}  // namespace

bool NeedsRepeatedValidation(const Policy& policy, const match::AdmissionRequest& request) {
  return !policy.container_exceptions.empty() || HasWeighedExceptions(policy) ||
         !RejudgedContainer(policy.self_service, request).empty();
}

void ValidateRepeatedly(const Policy& policy, Context& variables, RequestContext& context,
                        RuleAnswers& out, absl::FunctionRef<bool(const Rule&)> only) {
  for (const auto& rule : policy.rules) {
    if (rule->kind != RuleKind::kValidate || !only(*rule)) continue;
    if (RepeatedValidation(policy, *rule, variables, context).Run(out) && policy.apply_one) return;
  }
}

}  // namespace portcullis::policy::kyverno::classic
