// The entry point for running one generate or mutate-existing rule for one trigger, such as a new
// Namespace. It also derives the *marks* from the result: the facts to store for the next leader,
// such as which updates are *held* (wait for the user's approval).

#include "background/triggers/run/rule_run.h"

#include <algorithm>
#include <cstddef>

#include "background/triggers/run/downstream_calls.h"
#include "background/triggers/run/rule_evaluation.h"
#include "base/shorten.h"

namespace portcullis::background {

using doc::Value;
using policy::Outcome;

RuleOutcome RunRule(Writer writer, const PolicyView& view, const RuleTask& task,
                    const ObjectRef& trigger, const std::string& uid, const Value& object) {
  writer.tenant = task.rule->policy->info->ns;
  RuleOutcome out;
  if (!object.is_null()) out.trigger_status = RuleOutcome::Trigger::kExists;
  const RuleEvaluation::Inputs inputs{writer, view, task, uid, out};
  const auto run = task.rule->generates ? NewGenerateRun(inputs) : NewMutateExistingRun(inputs);
  if (const base::Result<void> ended = run->Run(trigger, object); !ended.ok()) {
    out.error = ended.error();
    if (!out.has_decided_all()) out.progress = RuleOutcome::Progress::kCutShort;
  }
  for (Downstream& generated : out.objects) {
    generated.confirmed_incarnation = task.migration.incarnation;
    generated.confirmed_digest = task.rule->digest;
    generated.confirmed_conditions = task.rule->conditions_digest;
  }
  // A lasting error comes again after the wait. A transient one ends the wait with an early retry,
  // unless a search among older triggers must start.
  if (out.error && IsTransient(*out.error) && !out.awaits_older_triggers()) out.wait = Wait::kNone;
  if (out.wait != Wait::kNone) out.error.reset();
  if (out.is_repeated()) out.findings.clear();
  if (!out.error) return out;
  out.error->message = base::Shortened(run->Masked(out.error->message), 4096);
  out.findings.resize(std::min<std::size_t>(out.findings.size(), 1));
  for (Finding& finding : out.findings) {
    finding.outcome = Outcome::kError;
    finding.message = out.error->message;
    std::erase_if(finding.properties, [](const auto& item) { return item.first != "process"; });
  }
  return out;
}

SyncMarks MarksAfter(const TriggerState& state, const RuleTask& task, const RuleOutcome& outcome,
                     const PolicyView& view) {
  const KyvernoPrediction prediction(view);

  SyncMarks out = state.marks;
  out.must_recreate = out.must_recreate || outcome.must_recreate;
  out.applied.insert(outcome.applied.begin(), outcome.applied.end());
  for (const auto& [uid, is_unknown_to_kyverno] : outcome.unknown_to_kyverno) {
    out.unknown_to_kyverno.erase(uid);
    if (is_unknown_to_kyverno) out.unknown_to_kyverno.insert(uid);
  }
  for (const Downstream& object : outcome.objects) {
    if (object.synced.is_known()) out.held_updates.erase(object.uid);
    if (!prediction.NeedsEvidence()) out.unknown_to_kyverno.erase(object.uid);
  }
  if (outcome.has_decided_all()) {
    std::erase_if(out.held_updates, [&](const auto& item) {
      const bool is_passing =
          state.passing_holds.contains(item.first) && !outcome.contested.empty();
      return state.Find(item.first) == nullptr && !is_passing;
    });
  }
  for (const auto& [uid, hold] : outcome.held_updates) out.held_updates[uid] = hold;

  const auto is_uncompared = [&](const Downstream& object) {
    return !object.synced.is_known() && !out.held_updates.contains(object.uid);
  };
  if (!outcome.IsTriggerGone(task)) {
    const bool has_compared_all = (outcome.has_decided_all() && outcome.matched) ||
                                  std::ranges::none_of(state.objects, is_uncompared);
    // A failed attempt keeps the mark of a takeover, or each retry would have to store it again.
    const bool awaits_takeover =
        outcome.wants_takeover || (out.needs_comparison && outcome.error && state.objects.empty());
    out.needs_comparison =
        awaits_takeover || (task.migration.needs_comparison && !has_compared_all);
  }
  out.is_behind = (out.is_behind && !outcome.has_decided_all()) || out.needs_comparison ||
                  !out.held_updates.empty() || !outcome.held.empty() ||
                  prediction.FallsBehind(outcome);
  return out;
}

base::Result<std::optional<ObjectRef>> LocateTrigger(ClusterClient& client, const ObjectRef& object,
                                                     const std::string& uid) {
  base::Arena arena;
  PC_ASSIGN(const Value live, client.Get(object.Path(), arena));
  std::optional<ObjectRef> out;
  if (uid.empty() || GenerateLabel(live, "trigger-uid") != uid) return out;
  // The version in the labels may no longer be served.
  const std::shared_ptr<const ApiResources> served = client.resources();
  const auto found = std::ranges::find_if(served->all(), [&](const ResourcePtr& one) {
    return one->kind == GenerateLabel(live, "trigger-kind") &&
           one->group == GenerateLabel(live, "trigger-group");
  });
  const ResourcePtr resource = found == served->all().end() ? nullptr : *found;
  if (resource == nullptr || !resource->is_stored) return out;
  out = {resource,
         std::string(resource->namespaced ? GenerateLabel(live, "trigger-namespace") : ""),
         {}};
  PC_ASSIGN(out->name, FindByUid(client, *resource, out->ns, uid));
  return out;
}

}  // namespace portcullis::background
