#include "policy/kyverno/classic/validate_exceptions.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "policy/kyverno/common/other_images.h"
#include "policy/kyverno/common/report.h"
#include "policy/kyverno/common/request_containers.h"

namespace portcullis::policy::kyverno::classic {
namespace {

// Returns true if the policy's exceptions count as used only where the object would fail without
// them.
bool HasWeighedExceptions(const Policy& policy) {
  return !policy.exceptions.empty() && policy.exceptions.front()->scope.is_weighed;
}

// Validates one request with one rule, which it may evaluate several times.
class RepeatedValidation {
 public:
  RepeatedValidation(const Policy& policy, const Rule& rule, Context& variables,
                     RequestContext& context)
      : policy_(policy), rule_(rule), variables_(variables), context_(context) {}

  // Evaluates the rule, and adds its result to `out` if there is one. Returns true if the rule
  // applied, which `applyRules: One` needs to know.
  bool Run(RuleAnswers& out) {
    const auto scopes = [this](const ExceptionNumbers& numbers) {
      ExceptionScopes found;
      for (const Exception* exception : NamingRule(numbers)) found.push_back(&exception->scope);
      return found;
    };
    std::vector<std::optional<RuleResult>> results;
    const ContainerDecision decision = DecideWithoutContainers(
        context_, policy_.self_service,
        [&] {
          return MayMatchUpdate() ? scopes(policy_.container_exception_index.FindCovering(context_))
                                  : ExceptionScopes();
        },
        [this](RequestContext& request) { return Granted(request); },
        [&](RequestContext& request, const LeaveOutContainers* leave_out) {
          const auto& result =
              results.emplace_back(Evaluate(request, /*with_exceptions=*/true, leave_out));
          return result ? RuleOutcome{result->outcome, result->message} : RuleOutcome();
        });
    std::optional<RuleResult> result = results[decision.evaluation];
    if (result && !result->exceptions.empty() && HasWeighedExceptions(policy_))
      ClearUsedIfUnneeded(*result);
    if (decision.is_exempt()) result = RuleResult::Of(Outcome::kSkip, {});
    if (!result) return false;
    if (result->outcome == Outcome::kFail && context_.explain_failures) {
      const Subject subject = SubjectOf(context_, variables_.requester());
      ExplainOtherImages(scopes(Candidates(subject, context_)), context_, withheld_);
    }
    Describe(decision, *result);
    out.push_back({&rule_, *result});
    return decision.outcome == Outcome::kPass || decision.outcome == Outcome::kFail;
  }

 private:
  // Returns false if the rule matches neither this update nor the creation of its object. That is
  // so for the rules that autogen has made for other kinds.
  bool MayMatchUpdate() const {
    const Requester anyone;
    Subject subject = SubjectOf(context_, anyone);
    if (rule_.match.filters().empty() || rule_.match.NamesRequest(subject)) return true;
    subject.operation = match::Operation::kCreate;
    subject.subresource = {};
    return rule_.match.NamesRequest(subject);
  }

  // Returns the container exceptions that may match the subject, or whose mismatch is explained.
  ExceptionNumbers Candidates(const Subject& subject, RequestContext& request) const {
    const ExceptionIndex& index = policy_.container_exception_index;
    const IndexedValues values = IndexedValuesOf(subject);
    return request.explain_failures ? index.FindExplained(values, /*now_ns=*/0, request)
                                    : index.Find(values, request);
  }

  // Returns the container exceptions among `numbers` that are about the rule. An exception that
  // names the original Pod rule also covers its autogen rules, because a Pod and its controller
  // have the same containers.
  std::vector<const Exception*> NamingRule(const ExceptionNumbers& numbers) const {
    const auto own = std::ranges::find_if(policy_.rules, [this](const auto& other) {
      return other->computed.source == rule_.computed.source && !other->computed.generated;
    });
    std::vector<const Exception*> out;
    for (const std::uint32_t number : numbers) {
      const Exception& exception = *policy_.container_exceptions[number];
      if (exception.Names(key_, rule_.name) ||
          (own != policy_.rules.end() && exception.Names(key_, (*own)->name)))
        out.push_back(&exception);
    }
    return out;
  }

  std::optional<RuleResult> Evaluate(RequestContext& request, bool with_exceptions,
                                     const LeaveOutContainers* leave_out = nullptr) {
    std::optional<Context> own;
    if (&request != &context_) own.emplace(request);
    if (request.request.operation != context_.request.operation) own->KeepOperation();
    RuleAnswers answers{base::ArenaAllocator<RuleAnswer>(request.arena)};
    PolicyRun run(policy_, own ? *own : variables_, request);
    if (!with_exceptions) run.IgnoreExceptions();
    run.LeaveOut(leave_out);
    run.Evaluate(RuleKind::kValidate, answers, [this](const Rule& one) { return &one == &rule_; });
    if (answers.empty()) return std::nullopt;
    return answers.front().result;
  }

  // Returns the rule's container exceptions that apply to the request, and records why others do
  // not.
  ExceptionScopes Granted(RequestContext& request) {
    Context variables(request);
    const Subject subject = SubjectOf(request, variables.requester());
    const ExceptedRule rule{.policy = key_, .name = rule_.name, .terms = policy_.self_service};
    const bool explains = request.explain_failures;
    ExceptionScopes granted;
    TenantBudget budget;
    for (const Exception* exception : NamingRule(Candidates(subject, request))) {
      if (!NamesContainerOf(exception->scope, request.request)) continue;
      const ExceptionAnswer answer = Ask(*exception, rule, subject, variables, budget, explains);
      if (answer.state == ExceptionAnswer::State::kApplies) {
        granted.push_back(&exception->scope);
      } else if (!answer.why.empty()) {
        const std::string_view why = request.arena.Join({exception->scope.key, ": ", answer.why});
        if (explains)
          withheld_.push_back(
              {.text = why, .is_mismatch = answer.state == ExceptionAnswer::State::kNotMatched});
        if (answer.state == ExceptionAnswer::State::kError) errors_.push_back(why);
      }
    }
    return granted;
  }

  // Evaluates the rule without exceptions. If the object then passes or is skipped, no exception
  // counts as used.
  void ClearUsedIfUnneeded(RuleResult& result) {
    match::AdmissionRequest request = context_.request;
    RequestContext inner(request, context_);
    inner.observer = nullptr;
    inner.silences = nullptr;
    const std::optional<RuleResult> bare = Evaluate(inner, /*with_exceptions=*/false);
    if (!bare || bare->outcome == Outcome::kPass || bare->outcome == Outcome::kSkip)
      result.used.emplace();
  }

  // Adds the exempt containers and the exceptions that did not apply to `result`, and corrects the
  // container indexes in its message and path.
  void Describe(const ContainerDecision& decision, RuleResult& result) {
    base::Arena& arena = context_.arena;
    if (!rule_.body->is_pattern()) {
      result.message = decision.RenumberedMessage(result.message, arena);
      result.path = decision.RenumberedPath(result.path, arena);
      if (result.coarse_path)
        result.coarse_path = decision.RenumberedPath(*result.coarse_path, arena);
    }
    result.message = decision.Message(result.message, arena);
    if (result.outcome == Outcome::kFail) {
      if (!errors_.empty()) {
        const TextPairs in_arena = WithFailedExceptions(result.properties, errors_, arena);
        result.properties = in_arena;
      }
      if (!decision.withheld.empty()) withheld_.push_back({decision.withheld});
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
  TextList errors_{base::ArenaAllocator<std::string_view>(context_.arena)};
  WithheldList withheld_{base::ArenaAllocator<WithheldException>(context_.arena)};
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

void CheckWithoutContainers(RuleRun& whole, CheckedRequest rest, RuleResults& out) {
  const Rule& rule = whole.rule;
  // The anchors of a pattern decide whether it applies, so they must see every container.
  if (rule.body->is_pattern()) {
    RuleRun run = whole;
    run.exempt_containers = rest.exempt;
    return rule.body->Run(run, out);
  }
  RequestContext inner(rest.request, whole.request);
  Context variables(inner);
  variables.KeepOperation();
  const Context::Level level(variables);
  variables.BeginRule(whole.policy.info, rule.name);
  variables.Register(rule.entries);
  RuleRun run{whole.policy, rule, variables, inner, whole.partial_exceptions};
  run.whole = &whole;
  rule.body->Run(run, out);
}

}  // namespace portcullis::policy::kyverno::classic
