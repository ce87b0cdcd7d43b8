#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_WORK_ITEM_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_WORK_ITEM_H_

// The work of one rule for one trigger, as TriggerQueue keeps it.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "background/triggers/leader/active_rule.h"
#include "background/triggers/model/downstream.h"
#include "background/triggers/model/timed_decisions.h"
#include "controllers/work_queue.h"

namespace portcullis::background {

struct WorkItem {
  std::shared_ptr<const ActiveRule> rule = {};
  // Why the rule must run, as a set of Cause bits such as kCreated.
  unsigned causes = 0;
  // It falls back to kBacklog once the item has run.
  controllers::Urgency urgency = controllers::Urgency::kBacklog;
  // The earliest change of the trigger that this item handles, if there is one.
  Moment event = {};
  // The recorded admission request that has caused this work, as JSON, or empty.
  std::string request = {};
  // True if `request` has piled up with others, one of which waits for the throttle instead.
  bool skips_throttle = false;
  // When a request or mutate-existing work was queued, in microseconds. Other items have 0.
  std::int64_t order = 0;
  // The queue calls this once `request` is finished or stored for a retry, so that the webhook's
  // record of the request can be removed.
  std::function<void()> done = {};
  // The UIDs of the targets that an earlier attempt of a mutate-existing rule has finished.
  std::set<std::string> mutated = {};
  // The holders of the objects that a synchronized rule is asked to take over. Each gets a run.
  std::vector<Owner> former = {};
  // True if the item belongs to the rule's first pass over its triggers.
  bool is_of_pass = false;
  // True if the item only repeats the rule's lookups, or reads the clock again.
  bool is_poll = false;
  // True if the policy must be read before anything is overwritten or restored.
  bool checks_policy = false;
  // The queue numbers the items in the order of their arrival.
  std::uint64_t serial = 0;
  // True once a synchronized rule has been evaluated for this item.
  bool is_evaluated = false;
  // True while the item waits until the journal has its trigger's request.
  std::shared_ptr<bool> awaits_journal = {};
  Failures failures = {};
  std::string problem = {};
  // The shell command that settles `problem`, or empty.
  std::string command = {};
  // The key under which the journal may have this item, or empty if the item was never kept.
  std::string kept_key = {};
  // Becomes true once this work would survive a change of leader. Until then, the saved position
  // of the watch must stay before `event`, so that the next leader sees the change again.
  std::shared_ptr<bool> is_kept = {};
  // The size of a failed request that is only in memory, because the journal had no room.
  std::size_t unkept_bytes = 0;

  bool survives_leader() const { return is_kept != nullptr && *is_kept; }
  bool IsLike(const WorkItem& other) const {
    return rule == other.rule && request == other.request;
  }
  // Returns the namespace of the item's policy, or "" for a cluster-wide or removed rule.
  std::string Tenant() const { return rule->rule == nullptr ? "" : rule->rule->policy->info->ns; }
};

// Adds the item, or merges it with one of the same rule and request. If a Namespace is updated
// three times before its rule gets to run, one item has the causes of all.
void MergeItem(std::vector<WorkItem>& items, WorkItem item);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_WORK_ITEM_H_
