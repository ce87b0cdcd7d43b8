#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_ACTIVE_RULE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_ACTIVE_RULE_H_

// What the leader knows about a loaded generate or mutate-existing rule. A *trigger* is an object
// that the rule matches, and a *sweep* is a pass over all of them. Use these types only on the
// thread of the event loop.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "background/triggers/leader/trigger_watches.h"
#include "background/triggers/model/checkpoint.h"
#include "background/triggers/model/downstream.h"

namespace portcullis::background {

// Several triggers can generate the same object, as when all Pods of a namespace share a Secret.
// Before such an object is deleted, a search looks for an *heir*: a trigger that still needs it.
// The search runs the rule for the triggers whose results the leader does not know. Those with
// unfinished work come last. The following come first, and are all called *older* below:
// - Triggers that are older than the rule, so that it has never run for them.
// - Triggers without a stored admission request, which may borrow one from a rule whose objects
//   this rule may take over.
// - If the rule needs stored requests, triggers that want an object which belongs to somebody else.
struct TriggerSearch {
  // The UIDs of the triggers to check. They are queued in portions, as a rule can match every Pod.
  std::vector<std::string> unqueued;
  std::set<std::string> queued;
  // How many entries at the end of `unqueued` are older triggers. The search takes entries from the
  // end.
  std::size_t older_unqueued = 0;
  // The older triggers in `queued` that still have one of their first few attempts ahead of them.
  std::set<std::string> older_queued;
  // True if the deletion of an RBAC object waits for the older triggers. They then get the urgency
  // of that deletion, a few at a time, so that routine work cannot delay the end of the access.
  bool delays_revocation = false;
  // True while some trigger of the search still has one of its first few attempts ahead of it.
  bool is_running = false;

  bool AwaitsOlderTriggers() const { return older_unqueued != 0 || !older_queued.empty(); }
  // Returns true if the object's deletion must wait for this search. Every object waits while
  // `is_running`. After that, RBAC objects and clones are deleted, because access must be revoked
  // promptly. Other objects go on waiting while any trigger has a transient error.
  bool Delays(const Downstream& object) const {
    return is_running || (!queued.empty() && !GrantsAccess(object));
  }
};

// What the leader knows about a loaded rule. All queued items of the rule share this record.
struct ActiveRule {
  std::string id;
  std::string policy_uid;
  // Points into Environment::view. It is null once the rule is no longer loaded.
  const TriggerRule* rule = nullptr;
  // The hash of the last version of the rule that TriggerController has handled, or 0.
  std::int64_t digest = 0;
  // The API paths of the trigger resources for which this version's sweep has been queued.
  std::set<std::string> swept;
  // When a watch last showed the creation or update of a trigger, by the event loop's clock.
  std::uint64_t trigger_changed_milliseconds = 0;
  // When the rule began to match its triggers.
  Moment since;
  // When the user wrote the version of the rule that this leader has loaded.
  Moment written;
  // When Portcullis first loaded the rule, in Unix seconds.
  std::int64_t followed_since = 0;
  // True once all of the rule's objects have been compared with the rule since `followed_since`.
  bool is_compared = false;
  // When the journal was upgraded from Portcullis 0.2 or earlier, in Unix seconds, or 0 if it never
  // was.
  std::int64_t upgraded_at = 0;
  // True if the controllers have just stopped predicting what Kyverno would delete (docs/holds.md).
  // Deletions that were already due are then left to the user.
  bool holds_due_deletions = false;
  // True once this leader has run the rule for all of its triggers.
  bool has_ended_first_pass = false;
  // True if this leader has loaded an earlier version of the rule.
  bool saw_edit = false;
  // The resources of the rule's triggers, by API path.
  std::map<std::string, ResourcePtr> resources;
  // A rule that is deleted and created again gets a new number.
  unsigned incarnation = 0;
  // The record of the deleted rule with the same ID, if this leader has seen it go.
  std::optional<RuleRecord> predecessor;
  // The IDs of the rules that this one is known to replace, as when a policy is renamed. It may use
  // the admission requests that they have stored.
  std::set<std::string> replaced_rules;
  // The UIDs of triggers that seem to be gone, although the labels of the rule's objects name them.
  mutable std::shared_ptr<const std::set<std::string>> lost_triggers;
  // True if the rest of the current pass over all triggers (a *sweep*) can be skipped, because the
  // rule mutates the same objects for every trigger and has done so once.
  mutable bool is_sweep_done = false;
  // When the source of a clone changes, one job checks that the policy is still current. This is
  // the source's resourceVersion at the last such check, or 0.
  mutable std::int64_t checked_source = 0;
  // Searches this rule's triggers for heirs to the rule's own objects.
  mutable TriggerSearch heir_search;
  // The UIDs of the objects for which `heir_search` has been started.
  mutable std::set<std::string> searched_objects;
  // Searches this rule's triggers for heirs to the objects that other rules are about to delete.
  mutable TriggerSearch takeover_search;
  // Maps the ID of another rule to the ObjectRef::Key of each of its objects that this rule may
  // take over. It is empty unless this rule needs the other rules' stored admission requests to
  // find out whether it generates those objects.
  std::map<std::string, std::shared_ptr<const std::set<std::string>>> offered_keys;

  // Returns when the policy was last written, in Unix seconds. For a policy from a file, it returns
  // when the rule first appeared.
  std::int64_t WrittenAt() const {
    return policy_uid.empty() ? since.seconds : std::max(since.seconds, written.seconds);
  }
  bool IsNewerThan(const Downstream& object) const { return object.created <= WrittenAt(); }
  // Returns true if the rule may have been edited since it last generated the object.
  bool IsEditedSince(const Downstream& object) const {
    if (object.is_confirmed) return !rule->WorksAs(object.confirmed_digest);
    // A policy's first version often generates objects within the second of its own creation.
    return rule->policy->generation == 1 ? object.created < WrittenAt() : IsNewerThan(object);
  }
  // Returns true if the loaded version of the rule has been queued for all its triggers.
  bool IsSwept() const { return digest == rule->digest && swept.size() == resources.size(); }
  // Works like IsSwept, but does not wait for a kind that the API server will not let us list. It
  // is also false while a watch is interrupted.
  bool HasListedTriggers(const TriggerWatches& triggers) const {
    return digest == rule->digest && std::ranges::all_of(resources, [&](const auto& item) {
             return (swept.contains(item.first) && !triggers.IsInterrupted(item.first)) ||
                    triggers.IsListRefused(item.first);
           });
  }
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_ACTIVE_RULE_H_
