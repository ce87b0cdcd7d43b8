#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_QUEUE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_QUEUE_H_

// The work of generate and mutate-existing rules, keyed by trigger. Each rule is retried on its
// own. Work that keeps failing waits aside, and only a little of it is tried at a time. Thread of
// the loop only.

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
#include "background/triggers/leader/trigger_watches.h"
#include "background/triggers/model/timed_decisions.h"

namespace portcullis::background {

// One pass that runs a rule for every trigger that may want an existing object without the leader
// knowing it: those that are older than the rule, and those with unfinished work. The deletion of
// that object waits for the pass.
struct TriggerSearch {
  // UIDs of triggers. Only a few are queued at a time, because a rule for Pods can have very many.
  std::vector<std::string> unqueued;
  std::set<std::string> queued;
  bool is_running = false;  // some trigger has not had its first few attempts

  // A failing trigger must not keep access alive, but other objects wait out transient errors.
  bool Delays(const Downstream& object) const {
    return is_running || (!queued.empty() && !GrantsAccess(object));
  }
};

// A rule that is loaded and whose age is known.
struct ActiveRule {
  std::string id;
  std::string policy_uid;
  const TriggerRule* rule = nullptr;  // of the environment's view; null: it is gone
  // When the rule began to match its triggers.
  Moment since;
  // When the version that this leader has loaded was written.
  Moment written;
  // When Portcullis first had the rule, in seconds.
  std::int64_t followed_since = 0;
  // All its objects have been compared with it since then.
  bool is_compared = false;
  // When the journal was upgraded from version 0.2 or earlier, in seconds, or 0.
  std::int64_t upgraded_at = 0;
  // The prediction has just ended, so deletions that were already due are held.
  bool holds_due_deletions = false;
  bool saw_edit = false;                         // this leader has had an earlier version
  std::map<std::string, ResourcePtr> resources;  // of its triggers, by path
  unsigned incarnation = 0;                      // a rule that comes back gets a new number
  // The record of the deleted rule with the same ID, if this leader has seen it go.
  std::optional<RuleRecord> predecessor;
  // The RuleIds of the rules that it is known to replace, so that it may use their stored requests.
  std::set<std::string> replaced_rules;
  // The UIDs of triggers that the labels of its objects name, but that seem to be gone.
  mutable std::shared_ptr<const std::set<std::string>> lost_triggers;
  // The rule mutates the same targets for every trigger, and has done so in the current sweep.
  mutable bool is_sweep_done = false;
  mutable std::int64_t checked_source = 0;  // what the next job gets as RuleTask::checked_source
  mutable TriggerSearch heir_search;        // for triggers that can inherit the rule's own objects
  mutable std::set<std::string> searched_objects;  // the UIDs of the objects that it covers
  mutable TriggerSearch takeover_search;  // for triggers that want the objects of other rules

  // When its policy was last written, in seconds. For a file, that is when the rule first appeared.
  std::int64_t WrittenAt() const {
    return policy_uid.empty() ? since.seconds : std::max(since.seconds, written.seconds);
  }
  bool IsNewerThan(const Downstream& object) const { return object.created <= WrittenAt(); }
};

// Logs that a trigger which has failed, or was recorded, will never run. `rule` is a RuleId.
void NoteDiscarded(Environment& env, const std::string& rule, const ObjectRef& trigger,
                   const std::string& uid, std::string_view why = "its rule is gone");

class TriggerQueue {
 public:
  // The work of one rule for one trigger.
  struct Item {
    std::shared_ptr<const ActiveRule> rule;
    unsigned causes = 0;
    Moment event = {};                     // the earliest change that it stands for, if any
    std::vector<Downstream> objects = {};  // former downstreams, or finished targets
    std::string request = {};              // RuleTask::request, or RuleTask::update
    std::int64_t order = 0;                // when it was queued, in microseconds; may be 0
    std::function<void()> done = {};       // lets the journal forget the recorded request
    bool is_sweep = false;                 // part of a rule's first pass over its triggers
    // A deleted trigger as the watch last showed it, as JSON, or empty.
    std::string last_state = {};
    // Those of `causes` that an earlier attempt has handled, apart from a refused write.
    unsigned settled_causes = 0;
    bool is_searched = false;       // a TriggerSearch waits for it
    unsigned errors_in_search = 0;  // its failed attempts since that search has queued it
    bool awaits_heirs = false;      // it waits for ActiveRule::heir_search
    std::string predecessor = {};   // the RuleId whose request an earlier attempt has chosen
    Failures failures = {};
    std::string problem = {};
    std::string kept_key = {};  // of its entry in KeptTriggers, if it may have one
    // Becomes true once the next leader would find it without the checkpoint.
    std::shared_ptr<bool> is_kept = {};
    std::size_t unkept_bytes = 0;  // of a failed request that only this process has
  };

  // What the queue works with. All outlive it.
  struct Parts {
    const TriggerWatches& triggers;
    GeneratedObjects& generated;
    ReportQueue& reports;
    TriggerStates& states;
    SyncStateStore& store;
    KeptTriggers& kept;
    GracePeriods& grace_periods;
    HeldObjects& held;
    // RemovedRules::confirmed
    const std::shared_ptr<const RemovedRuleSet>& removed_rules;
    const ReservedObjects& reserved;                       // RemovedRules::reserved
    const std::shared_ptr<const OfferedObjects>& offered;  // never null
    // Whether the journal may still have requests that the last leader did not finish.
    std::function<bool()> has_older_requests;
  };

  TriggerQueue(Environment& env, const Parts& parts);

  // Without a resource in `trigger`, it is looked up by its UID.
  void Add(const std::string& uid, const ObjectRef& trigger, Item item);
  // Starts one of the rule's searches. Unless `includes_older`, it covers only the triggers with
  // unfinished work. False: it is still running, or the triggers have not been listed yet.
  bool Search(const std::shared_ptr<const ActiveRule>& rule, TriggerSearch& search,
              bool includes_older);
  // Tries the failed work again now: all of it, or that of one trigger.
  void RetryFailed();
  void RetryFailed(const std::string& uid);
  // Retries the failed work of the rule with this RuleId, and drops that of all removed rules.
  void OnRuleChanged(const std::string& id);
  // If the watch shows that the trigger is gone, drops the work that would find nothing to do.
  void ForgetDeleted(const std::string& uid);
  // Environment::paused has changed.
  void OnPauseToggled();
  // Starts no more work, and leaves the requests that wait to the next leader.
  void Stop();
  // Called about once a minute.
  void Tidy();

  // Whether the rule with this RuleId has unfinished work for the trigger.
  bool Has(const std::string& uid, const std::string& rule) const;
  // Whether any rule has waiting or running work for the trigger. Failed work does not count.
  bool IsWorkingOn(const std::string& uid) const {
    return work_.contains(uid) && !(work_.at(uid).waiting.empty() && work_.at(uid).running.empty());
  }
  // Visits all unfinished work.
  void ForEach(const std::function<void(const ObjectRef&, const Item&)>& visit) const;
  // The number of queued triggers, without those that have only failed work.
  std::size_t size() const { return queue_.size(); }
  std::size_t running() const { return running_; }

 private:
  struct Work {
    ObjectRef trigger;
    std::vector<Item> waiting;
    std::vector<Item> running;
    std::vector<Item> failed;
    controllers::WorkQueue::Done retried;  // of `retries_`, until the next run has ended
    bool is_running = false;               // a job has it, even one without items
  };
  struct Run;

  static void Merge(std::vector<Item>& items, Item item);
  // Moves the failed items for which `which` holds to those that wait. Returns whether there were
  // any.
  bool Revive(Work& work, const std::function<bool(const Item&)>& which);
  bool OutlivesTrigger(const std::string& uid, const Item& item) const;
  void Schedule(const std::string& uid, const Work& work);
  void Retry(const std::string& uid, const controllers::WorkQueue::Done& done);
  void Reconcile(const std::string& uid, const controllers::WorkQueue::Done& done);
  RuleTask TaskFor(const std::string& uid, const Item& item, const Trigger* known) const;
  std::vector<Predecessor> PredecessorsOf(const ActiveRule& active, const RuleTask& task,
                                          const std::string& uid) const;
  void AwaitHeirs(const RuleTask& task, Item& item);
  // The rule's item for this trigger that a search waits for, or null.
  const Item* SearchedItem(const ActiveRule& rule, const std::string& uid) const;
  void Advance(const std::shared_ptr<const ActiveRule>& rule, TriggerSearch& search);
  void AdvanceSearches();
  void OnRunEnded(const Run& run, const controllers::WorkQueue::Done& done);
  void Learn(const Run& run, const RuleTask& task, const RuleOutcome& outcome);
  // Returns whether to try again soon. Otherwise the item has been moved to the failed ones.
  bool OnFailure(const Run& run, std::size_t number, Item& item, Work& work);
  void OnSuccess(const Run& run, std::size_t number, Item& item, Work& work);
  void SetAside(const std::string& uid, Work& work, Item item, std::uint64_t delay);
  // False: the journal has no room for it.
  bool Keep(const std::string& uid, const ObjectRef& trigger, Item& item);
  void KeepRequests(const std::string& uid, Work& work);
  // The item needs no further attempt.
  void Release(Item& item);

  Environment& env_;
  const Parts parts_;
  std::map<std::string, Work> work_;  // by the UID of the trigger
  // How many runs have written something since Tidy, by the UID of the trigger.
  std::map<std::string, unsigned> writes_;
  std::map<std::string, unsigned> errors_;  // by RuleId, since Tidy
  std::uint64_t last_failure_ = 0;
  std::int64_t last_order_ = 0;
  std::size_t unkept_bytes_ = 0;
  std::size_t running_ = 0;
  bool is_stopped_ = false;
  std::map<std::string, std::shared_ptr<const ActiveRule>> searching_;  // by RuleId
  net::Timer searches_{env_.loop(), [this] { AdvanceSearches(); }};
  Jobs jobs_;
  controllers::WorkQueue queue_;
  controllers::WorkQueue retries_;  // feeds failed work into `queue_`
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_QUEUE_H_
