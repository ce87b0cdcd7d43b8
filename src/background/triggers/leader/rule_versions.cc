#include "background/triggers/leader/rule_versions.h"

#include <cstdint>
#include <utility>

namespace portcullis::background {
namespace {

// Returns true if the rule can learn which triggers it has run for only from recorded admission
// requests. A synchronized rule can also tell from the labels of its generated objects.
bool KnowsTriggersOnlyAsRequests(const RuleRecord& record) {
  return record.is_recorded && !record.deletes;
}

}  // namespace

bool IsRecorded(const TriggerRule& rule) {
  if (rule.synchronizes) return rule.DeletesObjects() && !rule.orphans && rule.needs_request();
  return rule.on_requests && !rule.follows_watch();
}

RuleRecord NewRecordOf(const TriggerRule& rule) {
  RuleRecord fresh{.api_version = rule.policy->uid.empty() ? "" : rule.policy->api_version,
                   .policy_uid = rule.policy->uid,
                   .since = {},
                   .generation = rule.policy->generation,
                   .match_digest = rule.match_digest,
                   .is_recorded = IsRecorded(rule)};
  fresh.TakeSettingsOf(rule);
  return fresh;
}

bool IsOfSamePolicy(const RuleRecord& record, const RuleRecord& fresh) {
  return record.since != Moment() && record.policy_uid == fresh.policy_uid;
}

void NoteLoadedVersion(ActiveRule& state, std::map<std::string, RuleRecord>& records) {
  const TriggerRule& rule = *state.rule;
  if (state.digest == rule.digest) {
    records[state.id].generation = rule.policy->generation;
    return;
  }
  // The earlier version stops being steady, so that a revert to it counts as an edit too.
  const auto record = records.find(state.id);
  if (record != records.end() && !record->second.IsSteady(rule)) record->second.steady_digest = 0;
  state.pass_ended_at.reset();
}

bool BeginVersion(ActiveRule& state, RuleRecord& record, RuleRecord fresh, const Moment& written) {
  const TriggerRule& rule = *state.rule;
  state.is_first_version = record.since == Moment();
  const bool is_known = IsOfSamePolicy(record, fresh);
  const bool has_same_triggers =
      record.match_digest == fresh.match_digest &&
      (!KnowsTriggersOnlyAsRequests(record) || KnowsTriggersOnlyAsRequests(fresh));
  const bool is_resumed = is_known && state.digest == 0 && record.digest == rule.digest;
  fresh.since = is_resumed || (is_known && has_same_triggers) ? record.since : written;
  fresh.digest = is_known ? record.digest : 0;
  // The new version is 0 if the policy is gone.
  fresh.version = written.version != 0 ? written.version : record.version;
  fresh.steady_digest = record.steady_digest;
  fresh.steady_release = record.steady_release;
  fresh.resources = record.resources;
  fresh.held_targets = record.held_targets;
  fresh.holds_targets_until = record.holds_targets_until;
  record = std::move(fresh);
  // `record.digest` is the version that all triggers have seen, and `before` is the one that this
  // leader had.
  const std::int64_t before = std::exchange(state.digest, rule.digest);
  if (rule.WorksAs(before)) return false;
  state.is_new_version = before != 0 || !rule.WorksAs(record.digest);
  state.since = record.since;
  state.written = written;
  state.passed.clear();
  state.has_begun = false;
  return true;
}

}  // namespace portcullis::background
