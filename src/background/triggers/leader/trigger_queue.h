#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_QUEUE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_QUEUE_H_

// The work queue of generate and mutate-existing rules. Its key is the UID of a *trigger*, which is
// an object that a rule matches, such as a Namespace. One job in the thread pool runs the rules
// that wait for a trigger, but each rule is retried separately. Work that still fails after a few
// quick attempts is set aside, and is retried for only two triggers at a time. Twelve jobs run at
// once. The namespaced rules of one namespace get one of them at a time, and all namespaced rules
// get two. docs/internals/controller-internals.md explains the order of the work.
//
// Unfinished work that the next leader could not find by itself is *kept* in the journal (the
// Secrets in which the controllers store their state). Use the class only on the thread of the
// event loop.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "background/reports/report_queue.h"
#include "background/triggers/journal/kept_triggers.h"
#include "background/triggers/journal/sync_state_store.h"
#include "background/triggers/leader/trigger_job.h"
#include "background/triggers/leader/trigger_watches.h"
#include "background/triggers/leader/work_item.h"

namespace portcullis::background {

// Logs that failed work or a recorded admission request will never run. `rule` is the rule's ID.
void NoteDiscarded(Environment& env, const std::string& rule, const ObjectRef& trigger,
                   const std::string& uid, std::string_view why);

class TriggerQueue {
 public:
  // The other parts of the controller that the queue uses. They must outlive it.
  struct Parts {
    const TriggerWatches& triggers;
    ReportQueue& reports;
    SyncStateStore& store;
    KeptTriggers& kept;
    // Completes a task for the trigger with this UID, just before it runs.
    std::function<void(const std::string& uid, RuleTask& task)> prepare;
    // Gets the outcome of each task, once the queue no longer counts it as running.
    std::function<void(const TriggerJob& job, const RuleTask&, const RuleOutcome&)> learn;
    // Gets the unfinished work of a removed rule, and calls `done` once that may be forgotten.
    std::function<void(const std::string& rule, const std::string& uid, const ObjectRef& trigger,
                       const std::string& request, std::function<void()> done)>
        pass_on;
  };

  TriggerQueue(Environment& env, Parts parts);

  // Queues `item` for the trigger with this UID.
  void Add(const std::string& uid, const ObjectRef& trigger, WorkItem item);
  // Tries the failed work again now: all of it, or that of one trigger.
  void RetryFailed();
  void RetryFailed(const std::string& uid);
  // Retries the failed work of the rule with this ID, and drops the work of all removed rules.
  void OnRuleChanged(const std::string& id);
  // The watch has reported the deletion of the trigger. This drops the work that would find nothing
  // to do, and tries its failed work again.
  void OnDeleted(const std::string& uid);
  // Call it when the sweeps that revoke access for a trigger's change begin, and when they end.
  void YieldToRevocation(bool yields) { queue_.YieldToRevocation(yields); }
  // Call it when Environment::paused has changed.
  void OnPauseToggled();
  // Starts no more work, and leaves the requests that wait to the next leader.
  void Stop();
  // Resets the counts of writes and errors that throttle work. Call it about once a minute.
  void Tidy();

  enum class State : std::uint8_t { kIdle, kFailed, kWaiting, kRunning };
  // Says whether the rule has work for the trigger. Work that is being retried counts as failed.
  State StateOf(const Owner& owner) const;
  // Visits all unfinished work.
  void ForEach(const std::function<void(const ObjectRef&, const WorkItem&)>& visit) const;
  // Returns the number of queued triggers, without those that have only failed work.
  std::size_t size() const { return queue_.size(); }
  std::size_t running() const { return running_; }

 private:
  using Done = controllers::WorkQueue::Done;
  struct Work {
    ObjectRef trigger;
    std::vector<WorkItem> waiting;
    std::vector<WorkItem> running;
    std::vector<WorkItem> failed;
    // Frees the trigger's slot in `retries_`. It is called when the next run has ended.
    Done retried;
    // Whether a job runs for the trigger. That can be so even if `running` is empty.
    bool is_running = false;
    // The watch has reported the trigger's deletion. While its kind is not served, nothing else can
    // show that the trigger is gone.
    bool is_deleted = false;
    // When a job first found that the trigger's kind is not served, by the event loop's clock.
    std::optional<std::uint64_t> unserved_since_milliseconds;

    controllers::Urgency urgency() const;
  };

  // Moves the failed items that `which` selects to `work.waiting`.
  void Revive(Work& work, const std::function<bool(const WorkItem&)>& which);
  // Returns true if the trigger's work must wait, because its rules have written so often.
  bool IsThrottled(const std::string& uid, const Work& work) const;
  void Schedule(const std::string& uid, const Work& work);
  void Retry(const std::string& uid, const Done& done);
  void Reconcile(const std::string& uid, const Done& done);
  // Returns true, after releasing the item, if it need not run any more.
  bool DropIfObsolete(const std::string& uid, const Work& work, WorkItem& item);
  RuleTask TaskFor(const std::string& uid, const WorkItem& item) const;
  void OnRunEnded(const TriggerJob& job, std::uint64_t serial, const Done& done);
  // Ends the item's request, which a synchronized rule has taken in.
  void EndRequest(const std::string& uid, WorkItem& item);
  void OnSuccess(const TriggerJob& job, std::size_t number, WorkItem& item, Work& work);
  // Returns whether to try again soon. Otherwise the item has been moved to the failed ones.
  bool OnFailure(const TriggerJob& job, std::size_t number, WorkItem& item, Work& work);
  void SetAside(const std::string& uid, Work& work, WorkItem item, std::uint64_t delay);
  // Starts writing the item to the journal. Returns false if there is no room for it.
  bool Keep(const std::string& uid, const ObjectRef& trigger, WorkItem& item);
  void KeepRequests(const std::string& uid, Work& work);
  // Removes the journal's records of an item that needs no further attempt.
  void Release(WorkItem& item);

  Environment& env_;
  const Parts parts_;
  // The key is the UID of the trigger.
  std::map<std::string, Work> work_;
  // How many runs have written something since Tidy, by the UID of the trigger.
  std::map<std::string, unsigned> writes_;
  // How many runs have failed since Tidy, by the ID of the rule.
  std::map<std::string, unsigned> errors_;
  std::uint64_t last_serial_ = 0;
  std::int64_t last_order_ = 0;
  std::size_t unkept_bytes_ = 0;
  std::size_t running_ = 0;
  bool is_stopped_ = false;
  Jobs jobs_;
  controllers::WorkQueue queue_;
  // Feeds failed work back into `queue_`.
  controllers::WorkQueue retries_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_QUEUE_H_
