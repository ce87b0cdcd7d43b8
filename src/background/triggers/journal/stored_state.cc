#include "background/triggers/journal/stored_state.h"

#include <cstddef>
#include <utility>

#include "background/triggers/journal/backlog.h"
#include "background/triggers/journal/journal.h"
#include "base/join.h"

namespace portcullis::background {

base::Result<StoredState> ReadState(ClusterClient& client, const RuntimeOptions& place) {
  StoredState out;
  PC_ASSIGN(const auto entries, ReadJournal(client, place, kCheckpointShard));
  if (const auto found = entries.find(kCheckpointKey); found != entries.end()) {
    base::Result<Checkpoint> parsed = Checkpoint::Parse(found->second);
    if (!parsed.ok())
      return base::Error(base::ErrorCode::kInvalid,
                         "data.checkpoint of the Secret " + JournalName(place, kCheckpointShard) +
                             ": " + parsed.error().message + "; remove that key to start again");
    out.checkpoint = std::move(*parsed);
  }
  if (const auto found = entries.find(kBacklogKey); found != entries.end())
    out.backlog = found->second;
  for (const std::size_t shard : kOriginShards) {
    PC_ASSIGN(auto origins, ReadJournal(client, place, shard));
    out.origins.merge(origins);
  }
  return out;
}

void NoteUpgrade(const PolicyView& view, std::int64_t now, Checkpoint& checkpoint) {
  if (checkpoint.upgraded_at) return;
  checkpoint.upgraded_at = checkpoint.start == 0 ? 0 : now;
  // Portcullis 0.2 and earlier did not store which mutations were waiting for the user's approval,
  // so all existing targets of such a rule count as waiting.
  for (const TriggerRule& rule : view.catalog->rules()) {
    const bool may_have_held =
        view.kyverno_compat && !rule.generates && rule.on_existing &&
        (rule.is_unlisted || rule.names_operations || !rule.runs_in_background);
    if (may_have_held && checkpoint.rules.contains(rule.id))
      checkpoint.rules.at(rule.id).holds_targets_until = now;
  }
}

void WarnOfUnknownTriggers(Environment& env, std::string_view reason,
                           const std::set<std::string>& policies) {
  env.log.Write(
      telemetry::Level::kWarning,
      std::string(reason) +
          ", so triggers from before now do not run; update such an object to trigger it again",
      {{"policies", base::Join(policies, ", ")}});
}

void WarnOfNewJournal(Environment& env) {
  std::set<std::string> policies;
  for (const TriggerRule& rule : env.view->catalog->rules()) {
    if (rule.IsEnabled(env.enabled) && rule.on_requests && !rule.synchronizes)
      policies.insert(rule.policy->Describe());
  }
  if (!policies.empty()) WarnOfUnknownTriggers(env, "the journal is new", policies);
}

}  // namespace portcullis::background
