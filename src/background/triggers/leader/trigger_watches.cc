#include "background/triggers/leader/trigger_watches.h"

#include <algorithm>
#include <utility>

#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

TriggerWatches::TriggerWatches(Environment& env, std::function<void(const Change&)> changed,
                               std::function<void()> synced)
    : env_(env),
      changed_(std::move(changed)),
      synced_(std::move(synced)),
      release_(env.loop(), [this] {
        for (Change& change : std::exchange(held_, {})) ReportChange(std::move(change));
      }) {}

void TriggerWatches::Want(const std::map<std::string, ResourcePtr>& resources) {
  std::erase_if(watched_, [&](const auto& item) { return !resources.contains(item.first); });
  for (const auto& [path, resource] : resources) {
    Watched& watched = watched_[path];
    watched.resource = resource;
    if (watched.informer) continue;
    const auto store = [&watched](const doc::Value& object, const Trigger* previous) {
      Trigger out = TriggerOf(*watched.resource, object);
      if (previous != nullptr && previous->uid == out.uid) out.is_own = previous->is_own;
      return out;
    };
    watched.informer.emplace(
        env_.client.api(), env_.complaints,
        kube::WatchTarget{
            .path = path, .page_size = 100, .limit = env_.watch_limit, .is_urgent = true},
        store, [this, &watched, was_synced = false]() mutable {
          if (watched.informer->is_synced() && !std::exchange(was_synced, true)) synced_();
        });
    watched.informer->Observe(std::bind_front(&TriggerWatches::OnEvent, this, std::ref(watched)));
  }
}

Trigger TriggerOf(const ApiResource& resource, const doc::Value& object) {
  base::Arena arena;
  return {std::string(MetadataField(object, "uid")), HashOf(resource.Updatable(object, arena)),
          CreationOf(object), LastWriteOf(object),
          LabelsOf(object).Find(kPolicyNameLabel) != nullptr};
}

void TriggerWatches::OnEvent(Watched& watched, const Informer::Key& key, const Trigger* before,
                             const Trigger* after) {
  const ObjectRef ref{watched.resource, key.first, key.second};
  const bool is_same = before != nullptr && after != nullptr && before->uid == after->uid;
  if (before != nullptr && !is_same) {
    watched.by_uid.erase(before->uid);
    changed_({Change::Type::kDeleted, ref, *before});
  }
  if (after == nullptr) return;
  watched.by_uid.emplace(after->uid, key);
  // The time is capped at the present, because clients can write any time into managedFields.
  watched.latest = {std::max(watched.latest.seconds,
                             std::min(std::max(after->written.by_anyone, after->created.seconds),
                                      env_.client.NowSeconds())),
                    std::max(watched.latest.version, after->created.version)};
  if (watched.informer->is_synced() && (!is_same || before->content != after->content))
    ReportChange({is_same ? Change::Type::kUpdated : Change::Type::kCreated, ref, *after});
}

void TriggerWatches::ReportChange(Change change) {
  const std::optional<bool> is_own =
      env_.own_writes.Contains(change.object.Key(), change.trigger.created.version);
  if (!is_own) {
    held_.push_back(std::move(change));
    return release_.StartWithin(5);
  }
  change.is_own = *is_own;
  if (const Trigger* known = Find(change.trigger.uid);
      known != nullptr && change.type == Change::Type::kCreated)
    known->is_own = *is_own;
  changed_(change);
}

bool TriggerWatches::IsSynced(const std::string& path) const {
  const auto found = watched_.find(path);
  return found != watched_.end() && found->second.informer->is_synced();
}

bool TriggerWatches::CannotList(const std::string& path) const {
  return watched_.contains(path) && !IsSynced(path) &&
         !watched_.at(path).informer->problem().empty();
}

bool TriggerWatches::IsInterrupted(const std::string& path) const {
  if (!watched_.contains(path)) return false;
  const Informer& informer = *watched_.at(path).informer;
  return !informer.problem().empty() && informer.problem_status() != 403 &&
         informer.problem_status() != 404;
}

void TriggerWatches::ForEach(
    const std::string& path,
    const std::function<void(const ObjectRef&, const Trigger&)>& visit) const {
  const Watched& watched = watched_.at(path);
  for (const auto& [key, entry] : watched.informer->entries())
    visit({watched.resource, key.first, key.second}, entry.stored);
}

const Trigger* TriggerWatches::Find(const std::string& uid, ObjectRef* ref) const {
  for (const auto& [path, watched] : watched_) {
    const auto key = watched.by_uid.find(uid);
    if (key == watched.by_uid.end()) continue;
    const auto entry = watched.informer->entries().find(key->second);
    if (entry == watched.informer->entries().end() || entry->second.stored.uid != uid) continue;
    if (ref != nullptr) *ref = {watched.resource, key->second.first, key->second.second};
    return &entry->second.stored;
  }
  return nullptr;
}

std::optional<Moment> TriggerWatches::Progress(const std::string& path) const {
  if (!IsSynced(path) || !watched_.at(path).informer->is_consistent()) return std::nullopt;
  return held_.empty() ? std::optional(watched_.at(path).latest) : std::nullopt;
}

unsigned ChangesSince(const Trigger& trigger, const TriggerRule& rule, const Moment& since) {
  if (!rule.follows_watch()) return 0;
  unsigned out = 0;
  if (trigger.created > since && !(rule.skips_own_requests && trigger.is_own)) out |= kCreated;
  const std::int64_t written =
      rule.skips_own_requests ? trigger.written.by_others : trigger.written.by_anyone;
  if (rule.watches_updates() && written > trigger.created.seconds &&
      Moment{written, trigger.created.version} > since)
    out |= kUpdated;
  return out;
}

unsigned StandingCauses(const Trigger& trigger, const TriggerRule& rule, const Moment& since) {
  if (!rule.synchronizes) return 0;
  unsigned changes = ChangesSince(trigger, rule, since);
  if (!rule.follows_watch() && trigger.created > since) changes = kCreated;
  const bool is_existing =
      rule.on_existing && !(trigger.is_own && rule.skips_own_requests && trigger.created > since);
  return ((changes & kCreated) != 0 ? kOnceCreated : 0U) |
         ((changes & kUpdated) != 0 ? kOnceUpdated : 0U) | (is_existing ? kExisting : 0U);
}

}  // namespace portcullis::background
