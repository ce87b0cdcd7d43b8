#include "webhooks/explained_hooks.h"

#include <algorithm>

#include "webhooks/dispatch.h"

namespace portcullis::webhooks {
namespace {

// Returns why the API server does not call the webhook. The caller must already know that it is not
// called.
std::string WhyHookIsNotCalled(const Hook& hook, const HookMatch& found,
                               const match::MatchContext& context) {
  using State = policy::ConditionsResult::State;
  if (!hook.has_rules()) return "it has no rules";
  if (ExemptFromHooks(context.request))
    return "the API server calls no webhook for " + std::string(context.request.resource.resource);
  if (found.conditions.state == State::kFalse) {
    const std::size_t index = found.conditions.decided;
    return "matchConditions[" + std::to_string(index) + "] (" +
           hook.core.match_conditions[index].name + ") is false";
  }
  if (found.conditions.state == State::kError)
    return "a match condition fails: " + std::string(found.conditions.error);
  match::Mismatch mismatch;
  hook.core.constraints.Match(context, &mismatch);
  return mismatch.text.empty() ? "the request is denied before its turn" : mismatch.text;
}

}  // namespace

void ExplainedHooks::OnCompared(const Hook& hook, const HookMatch& found,
                                const match::MatchContext& context) {
  // Keep the reason from the first round, because reinvocation only repeats earlier calls.
  reasons_.try_emplace(&hook, WhyHookIsNotCalled(hook, found, context));
}

std::string ExplainedHooks::Unreachable(const HookCall& call, const doc::Value& answer) {
  std::string failure = SimulatedHooks::Unreachable(call, answer);
  if (!failure.empty()) reasons_[&call.hook] = "it is down";
  return failure;
}

std::vector<ExplainedHooks::NotCalled> ExplainedHooks::TakeNotCalled(
    const match::MatchContext& context) {
  std::vector<NotCalled> out;
  for (const Hook* hook : hooks_) {
    if (std::ranges::count(calls_made(), hook, &Call::hook) != 0) continue;
    const auto known = reasons_.find(hook);
    out.push_back(
        {hook, known != reasons_.end() ? known->second : WhyHookIsNotCalled(*hook, {}, context)});
  }
  reasons_.clear();
  return out;
}

}  // namespace portcullis::webhooks
