#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_QUEUE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_QUEUE_H_

// The work queue of generate and mutate-existing rules. Its key is the UID of a *trigger*, which is
// an object that a rule matches, such as a Namespace. One job in the thread pool runs the rules
// that wait for a trigger, but each rule is retried separately. Work that still fails after a few
// quick attempts is set aside, and is retried for only two triggers at a time. Ten jobs run at
// once. The namespaced rules of one namespace get one of them at a time, and all namespaced rules
// get two. docs/internals/controller-internals.md explains the order of the work.
//
// Unfinished work that the next leader could not find by itself is *kept* in the journal (the
// Secrets in which the controllers store their state). Use the class only on the thread of the
// event loop.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "background/reports/report_queue.h"
#include "background/triggers/journal/kept_triggers.h"
#include "background/triggers/journal/sync_state_store.h"
#include "background/triggers/leader/generated_objects.h"
#include "background/triggers/leader/grace_periods.h"
#include "background/triggers/leader/held_objects.h"
#include "background/triggers/leader/trigger_job.h"
#include "background/triggers/leader/trigger_watches.h"
#include "background/triggers/model/timed_decisions.h"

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
};

// Returns the text by which log messages name the rule's policy and the trigger.
std::string SubjectOf(const std::string& rule, const ObjectRef& trigger, const std::string& uid);
// Logs that failed work or a recorded admission request will never run. `rule` is the rule's ID.
void NoteDiscarded(Environment& env, const std::string& rule, const ObjectRef& trigger,
                   const std::string& uid, std::string_view why = "its rule is gone");

class TriggerQueue {
 public:
  // A generated object whose deletion is put off, because a trigger that is still in the queue may
  // generate the same object.
  struct WaitingDeletion {
    std::string uid;
    // The deletion waits for each item up to this Item::serial. It is 0 once they have all ended.
    std::uint64_t last_serial = 0;
  };
  // The work of one rule for one trigger.
  struct Item {
    std::shared_ptr<const ActiveRule> rule;
    // Why the rule must run, as a set of Cause bits such as kCreated.
    unsigned causes = 0;
    // The earliest change of the trigger that this item handles, if there is one.
    Moment event = {};
    // For a generate rule, these objects were deleted or lost their labels. For a mutate-existing
    // rule, an earlier attempt has already mutated them.
    std::vector<Downstream> objects = {};
    // The recorded admission request that has caused this work, as JSON, or empty.
    std::string request = {};
    // When a request or mutate-existing work was queued, in microseconds. Other items have 0.
    std::int64_t order = 0;
    // The queue calls this once `request` is finished or stored for a retry, so that the webhook's
    // record of the request can be removed.
    std::function<void()> done = {};
    // True if the item belongs to the rule's first pass over its triggers.
    bool is_sweep = false;
    // A deleted trigger as the watch last showed it, as JSON, or empty.
    std::string last_state = {};
    // The bits of `causes` that remain only so that a failed write is retried.
    unsigned settled_causes = 0;
    // True if a TriggerSearch waits for this item.
    bool is_searched = false;
    // How many attempts have failed since that search queued the item.
    unsigned errors_in_search = 0;
    // True if the item puts off deleting an object until ActiveRule::heir_search has run the rule
    // for older triggers. One of those triggers (an *heir*) may still need the object.
    bool awaits_heirs = false;
    // True if the item has nothing to do until one of `deletions` may go on.
    bool awaits_jobs = false;
    // Add raises the urgency according to the causes. It falls back to kBacklog when `serial`
    // becomes 0.
    controllers::Urgency urgency = controllers::Urgency::kBacklog;
    // Add numbers the items in the order of their arrival. The number becomes 0 once the item has
    // run, so that deletions no longer wait for it.
    std::uint64_t serial = 0;
    std::vector<WaitingDeletion> deletions = {};
    // The ID of the rule whose stored request an earlier attempt has chosen to use, or empty.
    std::string predecessor = {};
    // The ObjectRef::Key of each object that an earlier attempt has failed to take over.
    std::set<std::string> failed_takeovers = {};
    Failures failures = {};
    std::string problem = {};
    // The key under which the journal may have this item, or empty if the item was never kept.
    std::string kept_key = {};
    // Becomes true once this work would survive a change of leader. Until then, the saved position
    // of the watch must stay before `event`, so that the next leader sees the change again.
    std::shared_ptr<bool> is_kept = {};
    // The size of a failed request that is only in memory, because the journal had no room.
    std::size_t unkept_bytes = 0;
  };

  // The other parts of the controller that the queue uses. They must outlive it.
  struct Parts {
    const TriggerWatches& triggers;
    GeneratedObjects& generated;
    ReportQueue& reports;
    TriggerStates& states;
    SyncStateStore& store;
    KeptTriggers& kept;
    GracePeriods& grace_periods;
    HeldObjects& held;
    // The removed rules whose objects other rules may take over. The objects in `reserved` may be
    // taken only by cluster-wide rules for now.
    const std::shared_ptr<const RemovedRuleSet>& removed_rules;
    const ReservedObjects& reserved;
    // The objects that loaded rules no longer generate, and others may take over. It is never null.
    const std::shared_ptr<const OfferedObjects>& offered;
  };

  TriggerQueue(Environment& env, const Parts& parts);

  // Queues `item` for the trigger with this UID. If `trigger` has no resource, the queue looks the
  // trigger up.
  void Add(const std::string& uid, const ObjectRef& trigger, Item item);
  // Starts one of the rule's searches. Set `includes_older` to check the triggers that are older
  // than the rule too. Returns false if the search is already running, or the triggers are not
  // listed yet.
  bool Search(const std::shared_ptr<const ActiveRule>& rule, TriggerSearch& search,
              bool includes_older);
  // Tries the failed work again now: all of it, or that of one trigger.
  void RetryFailed();
  void RetryFailed(const std::string& uid);
  // Retries the failed work of the rule with this ID, and drops that of all removed rules.
  void OnRuleChanged(const std::string& id);
  // If the watch shows that the trigger is gone, drops the work that would find nothing to do.
  void ForgetDeleted(const std::string& uid);
  // The watch has reported the deletion of the trigger. Its failed work is tried again now.
  void OnDeleted(const std::string& uid);
  // Call it when Environment::paused has changed.
  void OnPauseToggled();
  // Starts no more work, and leaves the requests that wait to the next leader.
  void Stop();
  // Resets the counts of writes and errors that throttle work. During a pause, it also calls
  // ForgetDeleted for each trigger. Call it about once a minute.
  void Tidy();

  // Returns true if the rule with this ID has unfinished work for the trigger.
  bool Has(const std::string& uid, const std::string& rule) const;
  // Returns true if the rule is about to take objects over for the trigger. Failed work does not
  // count.
  bool IsInheriting(const std::string& uid, const ActiveRule& rule) const;
  // Returns true if a job is running for the trigger.
  bool IsRunning(const std::string& uid) const {
    return work_.contains(uid) && work_.at(uid).is_running;
  }
  // Returns true if any rule has waiting or running work for the trigger. Failed work does not
  // count.
  bool IsWorkingOn(const std::string& uid) const {
    return work_.contains(uid) && !(work_.at(uid).waiting.empty() && work_.at(uid).running.empty());
  }
  // Visits all unfinished work.
  void ForEach(const std::function<void(const ObjectRef&, const Item&)>& visit) const;
  // Returns the number of queued triggers, without those that have only failed work.
  std::size_t size() const { return queue_.size(); }
  std::size_t running() const { return running_; }

 private:
  struct Work {
    ObjectRef trigger;
    std::vector<Item> waiting;
    std::vector<Item> running;
    std::vector<Item> failed;
    // Frees the trigger's slot in `retries_`. It is called when the next run has ended.
    controllers::WorkQueue::Done retried;
    // Whether a job runs for the trigger. That can be so even if `running` is empty.
    bool is_running = false;
    // The watch has reported the trigger's deletion. While its kind is not served, nothing else can
    // show that the trigger is gone.
    bool is_deleted = false;
    // When a job first found that the trigger's kind is not served, by the event loop's clock.
    std::optional<std::uint64_t> unserved_since_milliseconds;
  };
  // Which of a trigger's waiting rules may run now.
  enum class Turn : std::uint8_t { kAllRules, kClusterRules, kNone };

  // Returns the namespace of the item's policy, or "" for a cluster-wide or removed rule.
  static std::string TenantOf(const Item& item);
  // Namespaced rules may use only a few of the jobs. This reserves one for the trigger's waiting
  // namespaced rules, if it has any, and returns which rules may run now. After kNone, the work
  // queue calls Reconcile again when a job is free, and the caller must not call its `done`
  // callback.
  Turn TakeTurn(const std::string& uid, const Work& work);
  // Does the same for the trigger's failed work, if all of it belongs to namespaced rules. Returns
  // false if the retry must wait, and the caller must then not call its `done` callback.
  bool TakeTurnToRetry(const std::string& uid, const Work& work);
  // Returns true if deleting `object` would be a *revocation*, which ends access and so need not
  // wait for other queued triggers. The object must be an RBAC object inside the Namespace that is
  // its trigger, this leader must have seen the rule generate it for this trigger alone,
  // and the rule's first pass must have ended.
  bool IsRevocable(const ActiveRule& rule, const std::string& uid, const Downstream& object) const;
  // Returns the urgency that the causes of a new item call for.
  controllers::Urgency UrgencyOf(const std::string& uid, const Item& item) const;
  // Returns the highest urgency among the trigger's waiting items.
  static controllers::Urgency UrgencyOf(const Work& work);
  // Notes that the item has run, so that it loses its urgency and delays no deletion.
  static void EndTurn(Item& item);
  // Adds the deletions that the run has put off to Item::deletions.
  void NoteWaitingDeletions(const RuleOutcome& outcome, Item& item);
  // Resumes each waiting deletion whose earlier jobs have all ended.
  void ResumeDeletions();

  static void Merge(std::vector<Item>& items, Item item);
  // Moves the failed items that `which` selects to `work.waiting`. Returns whether there were any.
  bool Revive(Work& work, const std::function<bool(const Item&)>& which);
  bool OutlivesTrigger(const std::string& uid, const Item& item) const;
  void Schedule(const std::string& uid, const Work& work);
  void Retry(const std::string& uid, const controllers::WorkQueue::Done& done);
  void Reconcile(const std::string& uid, const controllers::WorkQueue::Done& done);
  RuleTask TaskFor(const std::string& uid, const Item& item, const Trigger* known) const;
  std::vector<Predecessor> PredecessorsOf(const ActiveRule& active, const RuleTask& task,
                                          const std::string& uid) const;
  // Adds to `predecessors` the rules whose objects `active` may take over, if they have stored a
  // request for the trigger. The trigger may share such an object, although the object's labels
  // name another trigger.
  void AddOfferingRules(const ActiveRule& active, const std::string& uid,
                        std::vector<Predecessor>& predecessors) const;
  // Makes the item wait for the rule's `heir_search`, and starts that search if the item's objects
  // need a new one.
  void AwaitHeirs(const RuleTask& task, const RuleOutcome& outcome, Item& item);
  // Returns the rule's item for this trigger that a search waits for, or null.
  const Item* SearchedItem(const ActiveRule& rule, const std::string& uid) const;
  void Advance(const std::shared_ptr<const ActiveRule>& rule, TriggerSearch& search);
  // Gives the next few older triggers of the search the urgency of a revocation.
  void PreferOlderTriggers(const ActiveRule& rule, const TriggerSearch& search);
  void AdvanceSearches();
  void OnRunEnded(const TriggerJob& run, const controllers::WorkQueue::Done& done);
  void Learn(const TriggerJob& run, const RuleTask& task, const RuleOutcome& outcome);
  // Returns whether to try again soon. Otherwise the item has been moved to the failed ones.
  bool OnFailure(const TriggerJob& run, std::size_t number, Item& item, Work& work);
  void OnSuccess(const TriggerJob& run, std::size_t number, Item& item, Work& work);
  void SetAside(const std::string& uid, Work& work, Item item, std::uint64_t delay);
  // Starts writing the item to the journal. Returns false if there is no room for it.
  bool Keep(const std::string& uid, const ObjectRef& trigger, Item& item);
  // Adds the cause kUnfinished to an item that has failed while it created objects, and stores that
  // cause for the next leader.
  void NoteUnfinished(const std::string& uid, const ObjectRef& trigger, Item& item);
  void KeepRequests(const std::string& uid, Work& work);
  // Removes the journal's records of an item that needs no further attempt.
  void Release(Item& item);

  Environment& env_;
  const Parts parts_;
  // The key is the UID of the trigger.
  std::map<std::string, Work> work_;
  // How many runs have written something since Tidy, by the UID of the trigger.
  std::map<std::string, unsigned> writes_;
  // How many runs have failed since Tidy, by the ID of the rule.
  std::map<std::string, unsigned> errors_;
  std::uint64_t last_serial_ = 0;
  std::uint64_t last_failure_ = 0;
  std::int64_t last_order_ = 0;
  std::size_t unkept_bytes_ = 0;
  std::size_t running_ = 0;
  bool is_stopped_ = false;
  // The rules that have an unfinished TriggerSearch, by ID.
  std::map<std::string, std::shared_ptr<const ActiveRule>> searching_;
  net::Timer searches_{env_.loop(), [this] { AdvanceSearches(); }};
  net::Timer deletions_{env_.loop(), [this] { ResumeDeletions(); }};
  Jobs jobs_;
  controllers::WorkQueue queue_;
  // Feeds failed work back into `queue_`.
  controllers::WorkQueue retries_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_QUEUE_H_
