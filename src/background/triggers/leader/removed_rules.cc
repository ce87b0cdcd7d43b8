#include "background/triggers/leader/removed_rules.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "background/triggers/model/timed_decisions.h"

namespace portcullis::background {

RemovedRules::RemovedRules(Environment& env, std::map<std::string, RuleRecord>& records,
                           std::function<void(const std::string& id)> settled)
    : env_(env),
      records_(records),
      settled_(std::move(settled)),
      jobs_(env),
      queue_(env.loop(), 4, [] { return true; }, std::bind_front(&RemovedRules::Reconcile, this)) {}

void RemovedRules::OnUnloaded(const std::string& id) {
  if (records_.at(id).is_removed) {
    if (removed_at_.try_emplace(id, uv_now(env_.loop())).second) Share();
  } else if (removals_.try_emplace(id, std::make_shared<Removal>()).second) {
    queue_.Hurry(id);
  }
}

void RemovedRules::OnLoaded(const std::string& id) {
  removals_.erase(id);
  const auto record = records_.find(id);
  // A rule that is back counts as new.
  if (record != records_.end() && std::exchange(record->second.is_removed, false))
    record->second.digest = record->second.match_digest = 0;
  if (removed_at_.erase(id) != 0) Share();
}

void RemovedRules::Share() {
  auto all = std::make_shared<RemovedRuleSet>();
  for (const auto& [id, time] : removed_at_) {
    if (records_.contains(id)) all->emplace(id, records_.at(id));
  }
  confirmed_ = std::move(all);
}

void RemovedRules::RetryFailed() {
  for (const auto& [id, removal] : removals_) queue_.Hurry(id);
}

void RemovedRules::NoteRemoved(const std::string& id) {
  records_.at(id).is_removed = true;
  removals_.erase(id);
  seen_.erase(id);
  OnUnloaded(id);
  settled_(id);
}

// The removal is confirmed at once, because that needs the policy's watch history, which the API
// server soon discards.
void RemovedRules::Reconcile(const std::string& id, const controllers::WorkQueue::Done& done) {
  if (!records_.contains(id)) removals_.erase(id);
  if (!removals_.contains(id)) return done({});
  RuleRecord& record = records_.at(id);
  // Nothing can confirm that a file was removed on purpose.
  if (record.api_version.empty() || !env_.enabled.generate) {
    record.deletes = false;
    NoteRemoved(id);
    return done({});
  }
  std::shared_ptr<HistorySearch>& search = removals_.at(id)->search;
  if (search == nullptr) search = std::make_shared<HistorySearch>(HistorySearch{record.version});
  jobs_.Run([id, record,
             search](Environment& env) { return LastSettings(env.client, id, record, *search); },
            [this, id, done, weak = std::weak_ptr(removals_.at(id))](
                const base::Result<std::optional<RuleRecord>>& last) {
              constexpr std::uint64_t kSlowRetryMilliseconds = 60'000;
              if (weak.expired() || !records_.contains(id)) return done({});
              RuleRecord& removed = records_.at(id);
              if (last.ok() && !*last) {
                removals_.erase(id);
                NoteSeen(id);
                settled_(id);
                return done({});
              }
              if (last.ok()) {
                removed = **last;
              } else if (removed.deletes) {
                Removal& removal = *removals_.at(id);
                if (std::exchange(removal.problem, last.error().message) != last.error().message)
                  env_.Fail(Controller::kGenerate, "the removed rule " + id, last.error());
                const bool is_slow = ++removal.errors >= Failures::kQuickAttempts;
                if (!is_slow || IsTransient(last.error())) return done({true});
                if (last.error().code == base::ErrorCode::kForbidden)
                  return done({true, kSlowRetryMilliseconds});
                // The rule's last version is unknown, and may have asked to keep the objects.
                // Unless there was an outage, the known version is recent enough to end access.
                removed.deletes = false;
                removed.ends_access = seen_.contains(id);
                env_.Fail(Controller::kGenerate,
                          "the objects of the removed rule " + id + " are kept" +
                              (removed.ends_access ? ", apart from access" : ""),
                          last.error());
              } else if (IsTransient(last.error())) {
                return done({true});
              }
              NoteRemoved(id);
              done({});
            });
}

void RemovedRules::ForgetEnded(const std::function<bool(const std::string& id)>& has_objects) {
  const std::uint64_t now = uv_now(env_.loop());
  const auto has_ended = [&](const auto& item) {
    if (now - item.second <= env_.grace() || has_objects(item.first)) return false;
    records_.erase(item.first);
    return true;
  };
  if (std::erase_if(removed_at_, has_ended) != 0) Share();
}

std::size_t RemovedRules::busy() const {
  return static_cast<std::size_t>(std::ranges::count_if(
      removals_, [](const auto& item) { return item.second->errors < Failures::kQuickAttempts; }));
}

void RemovedRules::List(Backlog& out) const {
  for (const auto& [id, removal] : removals_) {
    if (removal->errors >= Failures::kQuickAttempts)
      out.AddFailureOfRule(id, "the rule was removed, and its objects remain: " + removal->problem);
  }
}

}  // namespace portcullis::background
