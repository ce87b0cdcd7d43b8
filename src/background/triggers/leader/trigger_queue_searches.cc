// The part of TriggerQueue that runs each TriggerSearch. Before a generated object is deleted, such
// as a Secret that several Pods share, a search runs the rule for other triggers to find an *heir*:
// a trigger that still needs the object.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <utility>

#include "background/triggers/leader/trigger_queue.h"
#include "base/shrink.h"
#include "controllers/job_shares.h"

namespace portcullis::background {
namespace {

// Returns true once the first list of each of the rule's trigger kinds has arrived or failed.
bool CanSearch(const TriggerWatches& triggers, const ActiveRule& rule) {
  return std::ranges::all_of(rule.resources, [&triggers](const auto& item) {
    return triggers.IsSynced(item.first) || triggers.CannotList(item.first);
  });
}

}  // namespace

bool TriggerQueue::Search(const std::shared_ptr<const ActiveRule>& rule, TriggerSearch& search,
                          bool includes_older) {
  if (search.is_running || !CanSearch(parts_.triggers, *rule)) return false;
  const std::string& tenant = rule->rule->policy->info->ns;
  std::vector<std::string> older;
  for (const auto& [path, resource] : rule->resources) {
    parts_.triggers.ForEach(path, [&](const ObjectRef& ref, const Trigger& trigger) {
      if (!tenant.empty() && tenant != ref.ns) return;
      const TriggerState& state = parts_.states.Of({rule->id, trigger.uid});
      std::vector<Predecessor> offering;
      if (state.request.empty()) AddOfferingRules(*rule, trigger.uid, offering);
      const bool is_older =
          (StandingCauses(trigger, *rule->rule, rule->since) & (kOnceCreated | kExisting)) == 0 &&
          state.objects.empty();
      const bool awaits_turn = DependsOnRequest(*rule->rule) && !state.contested.empty();
      if ((includes_older && (is_older || !offering.empty())) || awaits_turn) {
        older.push_back(trigger.uid);
      } else if (Has(trigger.uid, rule->id)) {
        search.unqueued.push_back(trigger.uid);
      }
    });
  }
  search.older_unqueued = older.size();
  std::ranges::move(older, std::back_inserter(search.unqueued));
  search.delays_revocation = false;
  search.is_running = true;
  searching_[rule->id] = rule;
  searches_.StartWithin(0);
  return true;
}

bool TriggerQueue::IsInheriting(const std::string& uid, const ActiveRule& rule) const {
  const auto found = work_.find(uid);
  const auto inherits = [&rule](const Item& item) {
    return item.rule.get() == &rule && (item.causes & kInherits) != 0 &&
           !item.failures.quick_retries_exhausted;
  };
  return found != work_.end() && (std::ranges::any_of(found->second.waiting, inherits) ||
                                  std::ranges::any_of(found->second.running, inherits));
}

void TriggerQueue::AwaitHeirs(const RuleTask& task, const RuleOutcome& outcome, Item& item) {
  const bool is_revocation = outcome.wait == Wait::kOlderTriggersOfRevocation;
  item.awaits_heirs = true;
  if (is_revocation) item.urgency = controllers::Urgency::kRevocation;
  const ActiveRule& rule = *item.rule;
  const auto is_covered = [&](const Downstream& object) {
    return !task.FactsOf(object).may_have_unknown_heir ||
           rule.searched_objects.contains(object.uid);
  };
  const auto cover = [&rule](const TriggerState& state) {
    for (const Downstream& object : state.objects) {
      if (rule.IsNewerThan(object)) rule.searched_objects.insert(object.uid);
    }
  };
  if (!std::ranges::all_of(task.state.objects, is_covered)) {
    // A search that does not cover the object may last as long as the backlog. A revocation cannot
    // wait for its end, so the search starts again. Other objects rely on the old search until the
    // new one can start.
    if (is_revocation && CanSearch(parts_.triggers, rule)) rule.heir_search = {};
    if (!Search(item.rule, rule.heir_search, /*includes_older=*/true)) return;
    cover(task.state);
    for (const auto& [owner, state] : parts_.states.OfRule(rule.id)) cover(state);
  }
  if (is_revocation) rule.heir_search.delays_revocation = true;
}

const TriggerQueue::Item* TriggerQueue::SearchedItem(const ActiveRule& rule,
                                                     const std::string& uid) const {
  const auto found = work_.find(uid);
  if (found == work_.end()) return nullptr;
  const Work& work = found->second;
  const Item* searched = nullptr;
  // A job runs only the rule's first item, so a recorded request that is retried blocks the rest.
  const Item* blocking = nullptr;
  for (const std::vector<Item>* items : {&work.waiting, &work.running, &work.failed}) {
    for (const Item& item : *items) {
      if (item.rule.get() != &rule) continue;
      // An item that waits for this search, or for a deletion that may do so, has already been
      // evaluated, and must not wait for itself.
      if (item.awaits_heirs || !item.awaited_deletions.empty()) return nullptr;
      if (item.is_searched) searched = &item;
      if (items != &work.failed && !item.request.empty() && item.failures.since) blocking = &item;
    }
  }
  return searched != nullptr && blocking != nullptr ? blocking : searched;
}

void TriggerQueue::Advance(const std::shared_ptr<const ActiveRule>& rule, TriggerSearch& search) {
  constexpr std::size_t kMostAtOnce = 200;
  // The search keeps running for this many failed attempts of a trigger, and retries them without
  // the usual backoff.
  constexpr unsigned kAwaitedAttempts = 6;
  std::size_t awaited = 0;
  const std::set<std::string> older = std::exchange(search.older_queued, {});
  std::erase_if(search.queued, [&](const std::string& uid) {
    const Item* item = SearchedItem(*rule, uid);
    if (item == nullptr) return true;
    const unsigned errors = item->errors_in_search;
    if (errors < kAwaitedAttempts && (errors == 0 || !item->failures.quick_retries_exhausted)) {
      ++awaited;
      if (older.contains(uid)) search.older_queued.insert(uid);
      if (errors != 0 && !work_.at(uid).is_running) queue_.Hurry(uid);
      return false;
    }
    return item->failures.outages == 0;
  });
  for (; awaited < kMostAtOnce && !search.unqueued.empty(); search.unqueued.pop_back()) {
    const std::string& uid = search.unqueued.back();
    const bool is_older = search.older_unqueued != 0;
    if (is_older) --search.older_unqueued;
    if (parts_.triggers.Find(uid) == nullptr) continue;
    Add(uid, {}, {.rule = rule, .causes = kResync, .is_searched = true});
    if (is_older) search.older_queued.insert(uid);
    search.queued.insert(uid);
    ++awaited;
  }
  search.is_running = awaited != 0;
  if (!search.is_running) base::ShrinkToFit(search.unqueued);
  if (search.delays_revocation) PreferOlderTriggers(*rule, search);
}

void TriggerQueue::PreferOlderTriggers(const ActiveRule& rule, const TriggerSearch& search) {
  using enum controllers::Urgency;
  const auto is_preferred = [&](const std::string& uid) {
    const Item* item = SearchedItem(rule, uid);
    return item != nullptr && item->urgency == kRevocation;
  };
  auto preferred =
      static_cast<std::size_t>(std::ranges::count_if(search.older_queued, is_preferred));
  for (const std::string& uid : search.older_queued) {
    if (preferred >= controllers::kMostJobsOfUrgentSearch) return;
    Work& work = work_.at(uid);
    const Item* searched = SearchedItem(rule, uid);
    for (Item& item : work.waiting) {
      if (&item != searched || item.urgency == kRevocation) continue;
      item.urgency = kRevocation;
      Schedule(uid, work);
      ++preferred;
    }
  }
}

void TriggerQueue::AdvanceSearches() {
  constexpr std::uint64_t kPeriodMilliseconds = 50;
  bool has_ended = false;
  bool has_ended_older = false;
  std::erase_if(searching_, [&](const auto& entry) {
    const std::shared_ptr<const ActiveRule>& rule = entry.second;
    if (rule->rule == nullptr) return true;
    const bool was_running = rule->heir_search.is_running;
    Advance(rule, rule->heir_search);
    if (!rule->heir_search.AwaitsOlderTriggers())
      has_ended_older |= std::exchange(rule->heir_search.delays_revocation, false);
    Advance(rule, rule->takeover_search);
    has_ended = has_ended || (was_running && !rule->heir_search.is_running);
    return rule->heir_search.queued.empty() && rule->takeover_search.queued.empty();
  });
  if (!searching_.empty()) searches_.StartWithin(kPeriodMilliseconds);
  if (!has_ended && !has_ended_older) return;
  for (auto& [uid, work] : work_) {
    for (const Item& item : work.waiting) {
      if (item.awaits_heirs && (has_ended || item.urgency == controllers::Urgency::kRevocation))
        Schedule(uid, work);
    }
  }
}

}  // namespace portcullis::background
