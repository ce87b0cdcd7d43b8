#include "background/triggers/leader/watch_progress.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>

namespace portcullis::background {
namespace {

// An object's timestamps are set during admission, so they can be this many seconds older than the
// moment when the API server stores it.
constexpr std::int64_t kAdmissionSlack = 35;

// Lists recently handled triggers in the checkpoint, so that the next leader does not repeat them.
// `paths` are the watched resources for which the checkpoint has a position.
void NoteRecentTriggers(const ActiveRules& rules, const TriggerWatches& triggers,
                        const TriggerQueue& queue, std::set<std::string> paths,
                        Checkpoint& checkpoint) {
  // The limit is for all resources together. Triggers beyond it may run twice.
  constexpr std::size_t kMaxRecent = 1000;
  std::set<std::string> needed;
  for (const auto& [id, state] : rules) {
    // Only rules without `synchronize` use the list, so no other rule need have begun.
    if (state->rule->synchronizes) continue;
    if (state->rule->follows_watch()) needed.insert(state->followed.begin(), state->followed.end());
    for (const auto& [path, resource] : state->resources) {
      if (!state->followed.contains(path)) paths.erase(path);
    }
  }
  std::map<std::string, unsigned> unfinished;  // causes, by ObjectRef::Key
  queue.ForEach([&](const ObjectRef& ref, const WorkItem& item) {
    if (item.event != Moment() && item.rule->rule != nullptr && !item.rule->rule->synchronizes &&
        !item.survives_leader())
      unfinished[ref.Key()] |= item.causes;
  });
  for (const std::string& path : paths) {
    checkpoint.recent.erase(path);
    if (!needed.contains(path)) continue;
    const std::int64_t since = checkpoint.handled.at(path).seconds - kAdmissionSlack;
    std::size_t room = kMaxRecent / needed.size();
    triggers.ForEach(path, [&](const ObjectRef& ref, const Trigger& trigger) {
      if (room == 0 || std::max(trigger.created.seconds, trigger.written.by_anyone) < since) return;
      const auto work = unfinished.find(ref.Key());
      const unsigned causes = work == unfinished.end() ? 0 : work->second;
      if ((causes & kCreated) != 0) return;
      checkpoint.recent[path][trigger.uid] = (causes & kUpdated) != 0 ? 0 : trigger.content;
      --room;
    });
  }
}

}  // namespace

void NoteWatchProgress(const ActiveRules& rules, const TriggerWatches& triggers,
                       const TriggerQueue& queue, Checkpoint& checkpoint) {
  std::map<std::string, std::optional<Moment>> marks;
  for (const auto& [id, state] : rules) {
    for (const auto& [path, resource] : state->resources) {
      marks.try_emplace(path, triggers.Progress(path));
      if (!state->followed.contains(path)) marks[path].reset();
    }
  }
  queue.ForEach([&](const ObjectRef&, const WorkItem& item) {
    if (item.survives_leader() || item.event == Moment()) return;
    for (const auto& [path, resource] : item.rule->resources) {
      if (std::optional<Moment>& mark = marks[path])
        mark = {std::min(mark->seconds, item.event.seconds),
                std::min(mark->version, item.event.version - 1)};
    }
  });
  std::set<std::string> watched;
  for (const auto& [path, mark] : marks) {
    if (mark) checkpoint.handled[path] = *mark;
    if (checkpoint.handled.contains(path) && triggers.Progress(path)) watched.insert(path);
  }
  NoteRecentTriggers(rules, triggers, queue, std::move(watched), checkpoint);
}

MissedChanges::MissedChanges(const Checkpoint& checkpoint, const ActiveRule& rule,
                             const std::string& path)
    : rule_(*rule.rule) {
  const bool is_followed = rule.followed.contains(path);
  const auto record = checkpoint.rules.find(rule.id);
  if (!is_followed && record != checkpoint.rules.end() && record->second.digest != 0)
    mark_ = checkpoint.HandledUpTo(*rule.resources.at(path));
  if (mark_ != nullptr && !rule_.synchronizes && checkpoint.recent.contains(path))
    recent_ = &checkpoint.recent.at(path);
  floor_ = std::max({is_followed ? rule.written : rule.since, Moment{checkpoint.start, 0},
                     Moment{mark_ != nullptr ? mark_->seconds - kAdmissionSlack : 0, 0}});
}

void MissedChanges::AddTo(const Trigger& trigger, WorkItem& item) const {
  if (mark_ != nullptr && trigger.created.version <= mark_->version) return;
  item.causes = ChangesSince(trigger, rule_, floor_);
  if (recent_ != nullptr && recent_->contains(trigger.uid))
    item.causes &= recent_->at(trigger.uid) == trigger.content ? 0U : unsigned{kUpdated};
  if (item.causes != 0)
    item.event = {std::max(floor_.seconds, trigger.created.seconds), trigger.created.version};
}

}  // namespace portcullis::background
