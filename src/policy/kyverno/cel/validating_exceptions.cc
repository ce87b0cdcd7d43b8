#include "policy/kyverno/cel/validating_exceptions.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "policy/kyverno/cel/exception_needs.h"
#include "policy/kyverno/common/other_images.h"
#include "policy/kyverno/common/report.h"
#include "policy/kyverno/common/request_containers.h"

namespace portcullis::policy::kyverno {
namespace {

// Returns the policy's autogen variant for the request's kind, whose exceptions read the Pod
// template. Returns the policy itself if no variant matches.
const PolicyCommon& RuleForKind(const PolicyCommon& policy,
                                const match::AdmissionRequest& request) {
  match::AdmissionRequest creation = request;
  creation.operation = match::Operation::kCreate;
  const auto matches = [&](const match::Rule& rule) {
    return rule.MatchesResource(request, request.resource) ||
           rule.MatchesResource(creation, request.resource);
  };
  for (const auto& variant : policy.variants) {
    if (std::ranges::any_of(variant->constraints.rules, matches)) return *variant;
  }
  return policy;
}

}  // namespace

Evaluation EvaluateWithoutContainers(
    const PolicyCommon& policy, RequestContext& context,
    absl::FunctionRef<Evaluation(RequestContext&, const LeaveOutContainers*)> evaluate) {
  const PolicyCommon& rule = RuleForKind(policy, context.request);
  const ExceptionIndex& index = rule.container_exception_index;
  const auto scope_of = [&](std::uint32_t number) {
    return &rule.container_exceptions[number].exception->scope;
  };
  const auto scopes = [&](const ExceptionNumbers& numbers) {
    ExceptionScopes out(numbers.size());
    std::ranges::transform(numbers, out.begin(), scope_of);
    return out;
  };
  // Returns the exceptions that may match the request, or whose mismatch is explained.
  const auto candidates = [&](Activation& activation, RequestContext& request) {
    const IndexedValues values = IndexedValuesOf(activation, index);
    return request.explain_failures ? index.FindExplained(values, /*now_ns=*/0, request)
                                    : index.Find(values, request);
  };
  std::optional<Grants> grants;  // the exceptions granted for the unchanged request
  const auto grant = [&](RequestContext& request) {
    Activation activation(rule, request);
    ExceptionNumbers asked = candidates(activation, request);
    std::erase_if(asked, [&](std::uint32_t number) {
      return !NamesContainerOf(*scope_of(number), request.request);
    });
    const Grants found =
        AskExceptions(rule, rule.container_exceptions, asked, Effect::kAdmits, activation, request);
    ExceptionScopes granted;
    for (const PolicyException* exception : found.granted) granted.push_back(&exception->scope);
    if (!grants) grants.emplace(found);
    return granted;
  };
  std::vector<Evaluation> results;
  const ContainerDecision decision = DecideWithoutContainers(
      context, policy.self_service, [&] { return scopes(index.FindCovering(context)); }, grant,
      [&](RequestContext& request, const LeaveOutContainers* leave_out) {
        const Evaluation& result = results.emplace_back(evaluate(request, leave_out));
        return result.matched ? RuleOutcome{result.outcome, result.message} : RuleOutcome();
      });
  Evaluation out = std::move(results[decision.evaluation]);
  if (out.outcome == Outcome::kFail && context.explain_failures) {
    Activation activation(rule, context);
    ExplainOtherImages(scopes(candidates(activation, context)), context, out.withheld);
  }
  if (!grants) return out;
  base::Arena& arena = context.arena;
  const TextList keys = decision.Exceptions(arena);
  if (decision.is_exempt()) {
    out = Evaluation(arena);
    out.Set(grants->report_pass ? Outcome::kPass : Outcome::kSkip, "exception", "");
    out.exceptions.assign(keys.begin(), keys.end());
  } else if (out.outcome == Outcome::kFail) {
    out.withheld.insert(out.withheld.end(), grants->withheld.begin(), grants->withheld.end());
    if (!decision.withheld.empty()) out.withheld.push_back({decision.withheld});
    if (!grants->errors.empty())
      out.properties = WithFailedExceptions(out.properties, grants->errors, arena);
    if (!grants->control_message.empty()) {
      out.message = grants->control_message;
      out.reason = grants->control_reason;
    }
  }
  out.message = decision.Message(decision.RenumberedMessage(out.message, arena), arena);
  out.resource_path = decision.RenumberedPath(out.resource_path, arena);
  if (out.coarse_path) out.coarse_path = decision.RenumberedPath(*out.coarse_path, arena);
  out.used.insert(out.used.end(), keys.begin(), keys.end());
  if (!keys.empty()) out.properties.emplace_back(kExemptContainers, decision.Containers(arena));
  return out;
}

}  // namespace portcullis::policy::kyverno
