// The part of TriggerQueue that delays the deletion of a generated object while an *heir*, another
// trigger that wants the object, may still be unknown. It also makes a trigger that appears during
// such a wait leave the object alone, so that a recreated tenant does not get its predecessor's
// data.

#include <algorithm>
#include <cstdint>
#include <limits>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "background/triggers/leader/trigger_queue.h"
#include "background/triggers/model/irreplaceable.h"
#include "background/triggers/model/kyverno_prediction.h"

namespace portcullis::background {
namespace {

constexpr std::uint64_t kDeletionCheckMilliseconds = 50;
// One object that cannot be read must not hold up all deletions of a rule.
constexpr std::uint64_t kLongestWaitForRequestsMilliseconds = 30'000;
// A trigger that has waited this long for an object to be deleted becomes its heir instead, because
// its Pods may have begun to store their own data there.
constexpr std::uint64_t kLongestWaitForDeletionMilliseconds = 45'000;

// Returns true if the object has passed to another trigger, and that one was deleted only after
// `appeared_milliseconds`. A trigger that appeared at that time is then an heir.
bool HasLaterWait(const DoomedObjects& doomed, const DoomedObject& object,
                  std::uint64_t appeared_milliseconds) {
  for (auto other = doomed.lower_bound({object.first, {}});
       other != doomed.end() && other->first.first == object.first; ++other) {
    if (other->second >= appeared_milliseconds) return true;
  }
  return false;
}

}  // namespace

bool TriggerQueue::IsShownAsDeleted(const std::string& uid) const {
  const Trigger* known = parts_.triggers.Find(uid);
  return known == nullptr ||
         (known->is_terminating && KyvernoPrediction(*env_.view).TakesTerminatingForDeleted());
}

std::uint64_t TriggerQueue::AppearanceOf(const std::string& uid) const {
  const Trigger* known = parts_.triggers.Find(uid);
  if (known == nullptr) return 0;
  const std::uint64_t age = uv_now(env_.loop()) - known->appeared_milliseconds;
  return age < kLongestWaitForDeletionMilliseconds ? known->appeared_milliseconds : 0;
}

UnfinishedWork TriggerQueue::Unfinished(const std::string& except_uid) const {
  UnfinishedWork out;
  for (const auto& [uid, work] : work_) {
    if (work.trigger.resource == nullptr || uid == except_uid) continue;
    for (const std::vector<Item>* items : {&work.waiting, &work.running, &work.failed}) {
      for (const Item& item : *items) {
        out.AddJob(*item.rule, item.serial, item.unevaluated_serial);
        if (item.unwritten.empty() || IsShownAsDeleted(uid)) continue;
        for (const std::string& key : item.unwritten) out.AddFailedWrite(*item.rule, key);
      }
    }
  }
  if (!parts_.inbox) return out;
  for (RequestInbox::Unhandled& request : parts_.inbox->ListUnhandled()) {
    const std::uint64_t appeared = AppearanceOf(request.trigger_uid);
    out.AddRequest({std::move(request), appeared});
  }
  return out;
}

std::vector<const ActiveRule*> TriggerQueue::RulesToAwait(const ActiveRule& rule,
                                                          const Downstream& object) const {
  std::vector<const ActiveRule*> out = parts_.successors(rule.id, object);
  // After a split, only the new rule shows that a Secret is a password.
  std::erase_if(out, [&](const ActiveRule* other) {
    return !IsIrreplaceable(object, rule.rule->is_random || other->rule->is_random);
  });
  out.push_back(&rule);
  return out;
}

std::string TriggerQueue::MissingList(const std::vector<const ActiveRule*>& rules) const {
  for (const ActiveRule* rule : rules) {
    if (!rule->HasListedTriggers(parts_.triggers))
      return "the triggers of " + PolicyKey::OfRule(rule->id).Describe() + " to be listed";
  }
  return {};
}

bool TriggerQueue::NeedsNoWait(const ActiveRule& rule, const std::string& uid,
                               const Downstream& object) const {
  // Watches do not keep in step. So even in an idle cluster, a deletion waits a moment if an heir
  // could be on its way in the watch of another kind, or in the watch of the journal.
  constexpr std::uint64_t kRecentMilliseconds = 1000;
  const std::uint64_t now = uv_now(env_.loop());
  constexpr std::uint64_t kAll = std::numeric_limits<std::uint64_t>::max();
  const UnfinishedWork unfinished = Unfinished(uid);
  const std::vector<const ActiveRule*> rules = RulesToAwait(rule, object);
  std::set<std::string> kinds;
  for (const ActiveRule* one : rules) {
    for (const auto& [path, resource] : one->resources) kinds.insert(resource->name());
    if (unfinished.HasEvaluation(*one, kAll) || unfinished.HasFailedWrite(*one, object.ref))
      return false;
    if (!one->rule->follows_watch() &&
        (!parts_.inbox || parts_.inbox->IsCatchingUp() || unfinished.HasRequest(*one, kAll, now) ||
         now < one->trigger_changed_milliseconds + kRecentMilliseconds))
      return false;
  }
  return kinds.size() <= 1 && MissingList(rules).empty();
}

HeirCheck TriggerQueue::EndedCheckOf(const std::string& uid, const Item& item,
                                     const Downstream& object, bool is_revocable) const {
  const ActiveRule& rule = *item.rule;
  const auto waiting = std::ranges::find(item.deletions, object.uid, &WaitingDeletion::uid);
  if (waiting != item.deletions.end() && waiting->is_over) {
    if (waiting->needs == HeirCheck::kJobs) return HeirCheck::kJobs;
    // Since the wait has ended, a rule may have been added or edited. And if the deletion has
    // failed, an heir may have had time to appear, and have failed to take the object over.
    const std::vector<const ActiveRule*> rules = RulesToAwait(rule, object);
    const UnfinishedWork unfinished = item.failures.since ? Unfinished(uid) : UnfinishedWork();
    const auto has_heir = [&](const ActiveRule* one) {
      return unfinished.HasFailedWrite(*one, object.ref);
    };
    const bool still_holds =
        MissingList(rules).empty() && std::ranges::none_of(rules, has_heir) &&
        (waiting->needs != HeirCheck::kOtherRules || parts_.undecided(rule.id, object).empty());
    return still_holds ? waiting->needs : HeirCheck::kJobs;
  }
  if (queue_.size() != 1) return is_revocable ? HeirCheck::kJobs : HeirCheck::kNone;
  return waiting == item.deletions.end() && IsShownAsDeleted(uid) && NeedsNoWait(rule, uid, object)
             ? HeirCheck::kEarlierTriggers
             : HeirCheck::kJobs;
}

void TriggerQueue::NoteWaits(const RuleTask& task, const RuleOutcome& outcome, Item& item) {
  if (outcome.unwritten) item.awaited_deletions = outcome.awaited_deletions;
  std::vector<WaitingDeletion> before = std::exchange(item.deletions, {});
  for (const auto& [uid, needs] : outcome.waiting_deletions) {
    const Downstream* object = task.state.Find(uid);
    if (object == nullptr) continue;
    WaitingDeletion& deletion = item.deletions.emplace_back(*object, needs);
    if (needs == HeirCheck::kJobs) deletion.last_serial = last_serial_;
    const auto old = std::ranges::find(before, uid, &WaitingDeletion::uid);
    if (old == before.end()) continue;
    if (old->needs == needs && !old->is_over) deletion = *old;
    if (needs != HeirCheck::kJobs) deletion.since_milliseconds = old->since_milliseconds;
    before.erase(old);
  }
  // A run that has failed may not have come as far as the other objects.
  if (outcome.wait != Wait::kOtherTriggers)
    std::ranges::move(before, std::back_inserter(item.deletions));
  if (!item.deletions.empty() || !item.awaited_deletions.empty())
    deletions_.StartWithin(kDeletionCheckMilliseconds);
}

std::string TriggerQueue::ObstacleTo(WaitingDeletion& deletion, const ActiveRule& rule,
                                     const UnfinishedWork& unfinished) const {
  constexpr const char* kOtherTriggers = "other triggers";
  if (deletion.needs == HeirCheck::kJobs)
    return unfinished.HasJob(rule, deletion.last_serial.value_or(0)) ? kOtherTriggers : "";
  if (deletion.since_milliseconds == 0) return "the watch to show that its trigger is gone";
  // Each of the next two obstacles ends by queueing triggers, so the serial is taken after them.
  const std::optional<std::uint64_t> last_serial = std::exchange(deletion.last_serial, {});
  const std::vector<const ActiveRule*> rules = RulesToAwait(rule, deletion.object);
  if (std::string missing = MissingList(rules); !missing.empty()) return missing;
  const auto has_request = [&](const ActiveRule* one) {
    if (one->rule->follows_watch()) return false;
    return !deletion.ticket ||
           unfinished.HasRequest(*one, *deletion.ticket, deletion.since_milliseconds);
  };
  if (uv_now(env_.loop()) < deletion.since_milliseconds + kLongestWaitForRequestsMilliseconds &&
      std::ranges::any_of(rules, has_request))
    return "earlier requests";
  deletion.last_serial = last_serial.value_or(last_serial_);
  for (const ActiveRule* one : rules) {
    if (unfinished.HasEvaluation(*one, *deletion.last_serial)) return kOtherTriggers;
    if (unfinished.HasFailedWrite(*one, deletion.object.ref))
      return "a trigger that generates it, but has failed to take it over";
  }
  return deletion.needs == HeirCheck::kOtherRules ? parts_.undecided(rule.id, deletion.object) : "";
}

void TriggerQueue::BeginWaits() {
  const auto reads_requests = [](const ActiveRule* one) { return !one->rule->follows_watch(); };
  const bool can_recheck = parts_.inbox && !parts_.inbox->IsCatchingUp();
  std::optional<std::uint64_t> ticket;
  auto doomed = std::make_shared<DoomedObjects>();
  ForEachActive([&](const std::string& uid, Item& item) {
    for (WaitingDeletion& deletion : item.deletions) {
      if (deletion.needs == HeirCheck::kJobs || !IsShownAsDeleted(uid)) continue;
      if (deletion.since_milliseconds == 0) deletion.since_milliseconds = uv_now(env_.loop());
      // If the API server refuses the deletion for good, a new trigger may as well have the object.
      if (!item.failures.quick_retries_exhausted)
        doomed->emplace(DoomedObject(deletion.object.uid, uid), deletion.since_milliseconds);
      if (deletion.ticket || !can_recheck ||
          std::ranges::none_of(RulesToAwait(*item.rule, deletion.object), reads_requests))
        continue;
      if (!ticket) ticket = parts_.inbox->Recheck();
      deletion.ticket = ticket;
    }
  });
  doomed_ = std::move(doomed);
}

std::set<std::string> TriggerQueue::ResumeLaterTriggers() {
  std::set<std::string> wanted;
  ForEachActive([&](const std::string& uid, Item& item) {
    if (item.awaited_deletions.empty()) return;
    const auto still_waits = [&, appeared = AppearanceOf(uid)](const DoomedObject& object) {
      return IsDoomedSince(*doomed_, object, appeared) && !HasLaterWait(*doomed_, object, appeared);
    };
    if (std::ranges::all_of(item.awaited_deletions, still_waits)) return;
    // The object may have stayed, and the trigger then counts as an heir.
    for (const DoomedObject& object : item.awaited_deletions) wanted.insert(object.first);
    item.awaited_deletions.clear();
    item.serial = item.unevaluated_serial = ++last_serial_;
    Resume(uid, item);
  });
  return wanted;
}

void TriggerQueue::ResumeDeletions() {
  BeginWaits();
  const std::set<std::string> wanted = ResumeLaterTriggers();
  const UnfinishedWork unfinished = Unfinished();
  bool has_waits = !doomed_->empty();
  ForEachActive([&](const std::string& uid, Item& item) {
    for (WaitingDeletion& deletion : item.deletions) {
      if (wanted.contains(deletion.object.uid)) {
        deletion.is_over = false;
        deletion.last_serial = last_serial_;
      }
      if (deletion.is_over) continue;
      const std::string obstacle = ObstacleTo(deletion, *item.rule, unfinished);
      // The running job has begun without this result, so the check is repeated after it.
      deletion.is_over = obstacle.empty() && !work_.at(uid).is_running;
      has_waits = has_waits || !deletion.is_over;
      if (!item.awaits_jobs && (!item.awaits_heirs || item.failures.since)) continue;
      item.problem = obstacle.empty() ? ""
                                      : "the deletion of " + deletion.object.ref.Describe() +
                                            " waits for " + obstacle;
      if (deletion.is_over) Resume(uid, item);
    }
  });
  if (has_waits) deletions_.StartWithin(kDeletionCheckMilliseconds);
}

void TriggerQueue::Resume(const std::string& uid, Item& item) {
  if (std::exchange(item.awaits_jobs, false)) Schedule(uid, work_.at(uid));
}

void TriggerQueue::ForEachActive(const std::function<void(const std::string&, Item&)>& visit) {
  for (auto& [uid, work] : work_) {
    for (std::vector<Item>* items : {&work.waiting, &work.running, &work.failed}) {
      for (Item& item : *items) {
        if (item.rule->rule != nullptr) visit(uid, item);
      }
    }
  }
}

void TriggerQueue::RepeatChecks() {
  ForEachActive([this](const std::string&, Item& item) {
    for (WaitingDeletion& deletion : item.deletions) {
      deletion.is_over = false;
      deletion.last_serial = last_serial_;
      deletions_.StartWithin(0);
    }
  });
}

}  // namespace portcullis::background
