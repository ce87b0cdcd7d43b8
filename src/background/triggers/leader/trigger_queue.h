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
#include "background/triggers/leader/active_rule.h"
#include "background/triggers/leader/generated_objects.h"
#include "background/triggers/leader/grace_periods.h"
#include "background/triggers/leader/held_objects.h"
#include "background/triggers/leader/trigger_job.h"
#include "background/triggers/leader/trigger_watches.h"
#include "background/triggers/leader/waiting_deletion.h"
#include "background/triggers/model/timed_decisions.h"

namespace portcullis::background {

// Returns the text by which log messages name the rule's policy and the trigger.
std::string SubjectOf(const std::string& rule, const ObjectRef& trigger, const std::string& uid);
// Logs that failed work or a recorded admission request will never run. `rule` is the rule's ID.
void NoteDiscarded(Environment& env, const std::string& rule, const ObjectRef& trigger,
                   const std::string& uid, std::string_view why);

class TriggerQueue {
 public:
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
    // True if the item has nothing to do until one of `deletions` may go on, or until one of
    // `awaited_deletions` has happened.
    bool awaits_jobs = false;
    // Add raises the urgency according to the causes. It falls back to kBacklog when `serial`
    // becomes 0.
    controllers::Urgency urgency = controllers::Urgency::kBacklog;
    // Add numbers the items in the order of their arrival. The number becomes 0 once the item has
    // run, so that deletions no longer wait for it.
    std::uint64_t serial = 0;
    // Works like `serial`, but stays set until the rule has been evaluated for the trigger, however
    // many transient errors come first.
    std::uint64_t unevaluated_serial = 0;
    std::vector<WaitingDeletion> deletions = {};
    // See RuleOutcome::awaited_deletions.
    std::set<DoomedObject> awaited_deletions = {};
    // The ID of the rule whose stored request an earlier attempt has chosen to use, or empty.
    std::string predecessor = {};
    // The ObjectRef::Key of each object that an earlier attempt has failed to create or take over.
    std::set<std::string> unwritten = {};
    Failures failures = {};
    std::string problem = {};
    // The key under which the journal may have this item, or empty if the item was never kept.
    std::string kept_key = {};
    // Becomes true once this work would survive a change of leader. Until then, the saved position
    // of the watch must stay before `event`, so that the next leader sees the change again.
    std::shared_ptr<bool> is_kept = {};
    // The size of a failed request that is only in memory, because the journal had no room.
    std::size_t unkept_bytes = 0;

    // Returns true if the item waits to delete an object, or for another item to delete one.
    bool IsWaiting() const {
      return awaits_heirs || !deletions.empty() || !awaited_deletions.empty();
    }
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
    // The inbox is created after the queue.
    std::optional<RequestInbox>& inbox;
    // Returns the rules that could take the object over from the rule with this ID.
    std::function<std::vector<const ActiveRule*>(const std::string&, const Downstream&)> successors;
    // Names one of those rules that has not decided yet whether it does, or returns "".
    std::function<std::string(const std::string&, const Downstream&)> undecided;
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
  // Retries the failed work of the rule with this ID, and drops the work of all removed rules.
  void OnRuleChanged(const std::string& id);
  // Ends the unfinished work of a removed rule. If that is a later `request` than the rule has
  // stored, it is added to the stored one, which a rule that takes the objects over inherits.
  // `done` runs once the work can be removed from the journal.
  void LeaveToSuccessor(const Owner& owner, const ObjectRef& trigger, const std::string& request,
                        std::function<void()> done);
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

  // The next methods make deletions wait for heirs, and are in trigger_queue_waits.cc.
  //
  // Returns true if no watch shows the trigger, or it counts as deleted while it terminates.
  bool IsShownAsDeleted(const std::string& uid) const;
  // Returns the value for RuleTask::appeared_milliseconds.
  std::uint64_t AppearanceOf(const std::string& uid) const;
  UnfinishedWork Unfinished(const std::string& except_uid = {}) const;
  // Returns the rules whose triggers can save an object of `rule` whose own trigger is gone.
  std::vector<const ActiveRule*> RulesToAwait(const ActiveRule& rule,
                                              const Downstream& object) const;
  // Says which of the rules' triggers are not listed yet, or returns "" if all are.
  std::string MissingList(const std::vector<const ActiveRule*>& rules) const;
  // Returns true if nothing can be on its way that would save this object of a deleted trigger.
  bool NeedsNoWait(const ActiveRule& rule, const std::string& uid, const Downstream& object) const;
  // Returns the value for ObjectFacts::ended_check in the item's next run.
  HeirCheck EndedCheckOf(const std::string& uid, const Item& item, const Downstream& object,
                         bool is_revocable) const;
  // Records in the item what its run has had to wait for.
  void NoteWaits(const RuleTask& task, const RuleOutcome& outcome, Item& item);
  // Returns what the deletion still waits for, as the end of a sentence, or "" if it may go on.
  std::string ObstacleTo(WaitingDeletion& deletion, const ActiveRule& rule,
                         const UnfinishedWork& unfinished) const;
  // Starts the wait of each new deletion whose trigger is gone, and renews `doomed_`.
  void BeginWaits();
  // Resumes each item that need no longer wait for the deletion of an object. Returns the UIDs of
  // those objects.
  std::set<std::string> ResumeLaterTriggers();
  // Resumes each deletion whose check for heirs has ended.
  void ResumeDeletions();
  void Resume(const std::string& uid, Item& item);
  // Visits the items of loaded rules, with the UID of their trigger.
  void ForEachActive(const std::function<void(const std::string&, Item&)>& visit);
  // Makes each waiting deletion wait for the work that is queued now, as after a pause.
  void RepeatChecks();

  static void Merge(std::vector<Item>& items, Item item);
  // Moves the failed items that `which` selects to `work.waiting`.
  void Revive(Work& work, const std::function<bool(const Item&)>& which);
  bool OutlivesTrigger(const std::string& uid, const Item& item) const;
  void Schedule(const std::string& uid, const Work& work);
  void Retry(const std::string& uid, const controllers::WorkQueue::Done& done);
  void Reconcile(const std::string& uid, const controllers::WorkQueue::Done& done);
  RuleTask TaskFor(const std::string& uid, const Item& item, const Trigger* known) const;
  ObjectFacts FactsFor(const std::string& uid, const Item& item, const TriggerState& state,
                       const Downstream& object) const;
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
  // Handles a run that waits or has failed. Returns whether to try again soon. Otherwise the item
  // has been moved to the failed ones.
  bool OnUnfinished(const TriggerJob& run, std::size_t number, Item& item, Work& work);
  // Counts and logs the problem of such a run, and returns the same as OnUnfinished.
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
  std::shared_ptr<const DoomedObjects> doomed_ = std::make_shared<DoomedObjects>();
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
