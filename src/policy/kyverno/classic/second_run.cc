// Runs Kyverno mutate rules again after a later mutation may have changed the object, much as the
// API server reinvokes a webhook. The change of a rule that is not idempotent is discarded.

#include "policy/kyverno/classic/second_run.h"

#include <vector>

#include "policy/kyverno/classic/answer.h"
#include "policy/kyverno/classic/run.h"

namespace portcullis::policy::kyverno::classic {
namespace {

// Applies the policy's mutate rules again. If a rule changes the object, it is applied once more,
// and both changes are undone if that changes the object too.
void ApplyRepeatableRules(const Policy& policy, Context& variables, RequestContext& context,
                          Verdict& verdict) {
  for (const auto& rule : policy.rules) {
    if (rule->kind != RuleKind::kMutate) continue;
    // With `applyRules: One`, the rules are alternatives, so they run together.
    const auto apply = [&](RuleAnswers& answers) {
      const doc::Value given = context.request.object;
      PolicyRun(policy, variables, context)
          .Evaluate(RuleKind::kMutate, answers,
                    [&](const Rule& other) { return policy.apply_one || &other == rule.get(); });
      return !doc::DataEqual(given, context.request.object);
    };
    const doc::Value before = context.request.object;
    RuleAnswers answers{base::ArenaAllocator<RuleAnswer>(context.arena)};
    RuleAnswers repeated{base::ArenaAllocator<RuleAnswer>(context.arena)};
    const bool changes = apply(answers);
    const auto is_oversized = [](const RuleAnswer& answer) { return answer.result.is_oversized; };
    if (const auto oversized = std::ranges::find_if(answers, is_oversized);
        oversized != answers.end()) {
      AddRow(policy, *oversized, policy.action, context.arena, verdict);
      return AnswerMutation(policy, answers, context.arena, verdict);
    }
    if (changes && (apply(repeated) || std::ranges::any_of(repeated, is_oversized))) {
      variables.ReplaceObject(before);
    } else if (changes) {
      verdict.NoteChange(policy.info, before, context.request.object);
      for (const RuleAnswer& answer : answers) {
        std::erase_if(verdict.rows, [&](const ResultRow& row) {
          return row.policy == &policy.info && row.rule == answer.rule->name;
        });
        AddRow(policy, answer, policy.action, context.arena, verdict);
      }
    }
    if (policy.apply_one) return;
  }
}

}  // namespace

void MutateAgain(std::span<const std::unique_ptr<Policy>> policies,
                 std::span<const std::uint32_t> candidates, Context& variables,
                 RequestContext& context, Verdict& verdict) {
  const auto apply_all = [&] {
    const doc::Value given = context.request.object;
    for (const std::uint32_t number : candidates) {
      const Policy& policy = *policies[number];
      if (!policy.admission && context.purpose == Purpose::kAdmission) continue;
      context.StartPolicy(policy.info);
      ApplyRepeatableRules(policy, variables, context, verdict);
    }
    return !doc::DataEqual(given, context.request.object);
  };
  const doc::Value before = context.request.object;
  const auto rows = verdict.rows;
  const std::size_t known_changes = verdict.changes.size();
  // A rule may read what a later one writes, so the object may need a few rounds to settle.
  constexpr int kMaxRounds = 4;
  for (int round = 0; round < kMaxRounds; ++round) {
    if (!apply_all()) return;
  }
  variables.ReplaceObject(before);
  verdict.rows.assign(rows.begin(), rows.end());
  verdict.changes.resize(known_changes);
}

}  // namespace portcullis::policy::kyverno::classic
