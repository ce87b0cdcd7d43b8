#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_CONTROLLER_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_CONTROLLER_H_

// Decides when each generate or mutate-existing rule must run for which *trigger*, which is an
// object that the rule matches. For example, when the watch shows a new Namespace, this class adds
// work for it to TriggerQueue. It also queues *passes* over all triggers of a rule.
//
// It saves its progress for the next leader in the *checkpoint*, an entry of the *journal* (the
// Secrets in which the controllers store their state). See docs/internals/controller-internals.md.
//
// Only the leader has an instance. Use it only on the thread of the event loop.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "background/triggers/leader/backlog_publisher.h"
#include "background/triggers/leader/held_targets.h"
#include "background/triggers/leader/removed_rules.h"
#include "background/triggers/leader/request_inbox.h"
#include "background/triggers/leader/synchronizer.h"
#include "background/triggers/leader/trigger_queue.h"
#include "background/triggers/leader/update_requests.h"
#include "background/triggers/model/checkpoint.h"

namespace portcullis::background {

struct StoredState;

class TriggerController {
 public:
  // `env` and `reports` must outlive this object.
  TriggerController(Environment& env, ReportQueue& reports);
  ~TriggerController() { env_.journal_usage = 0; }
  TriggerController(const TriggerController&) = delete;
  TriggerController& operator=(const TriggerController&) = delete;

  // Starts and stops following rules. Call it whenever the loaded policies have changed.
  void Update();
  void Resync();
  // Call it when Environment::paused has changed.
  void OnPauseToggled();
  void RetryFailed();
  // Stops starting work, for a shutdown. Call it repeatedly until it returns true, which means that
  // the running jobs and the writes to the journal have ended.
  bool Drain();
  std::size_t queued() const;

 private:
  using RulePtr = std::shared_ptr<ActiveRule>;

  void Load();
  void Begin(StoredState state);
  void NoteRecording(ActiveRule& state);
  void ReconcileRule(const std::string& id, const controllers::WorkQueue::Done& done);
  // Queues the passes that new rules, edits and changed exceptions need.
  void BeginPasses();
  void QueuePass(const RulePtr& state, const std::string& path, bool is_resync);

  void OnTrigger(const TriggerWatches::Change& change);
  void OnKeptLoaded(const std::vector<KeptTrigger>& all);
  void OnRequest(const AcceptedRequest& request, std::function<void()> done);
  // Ends the unfinished work of the removed rule `id`. Its request goes to the synchronized rules
  // with the same `match`, because one of them may be that rule under a new name.
  void PassOn(const std::string& id, const std::string& uid, const ObjectRef& trigger,
              const std::string& request, std::function<void()> done);
  void OnRequestedWork(const RequestedWork& work, std::function<void()> done);

  // Notes in the checkpoint which changes, passes and rules are done.
  void NoteProgress();
  // Begins and ends the one comparison of the objects from before a takeover.
  void AdvanceComparison(bool have_passes_ended);
  void Save();
  void Publish();
  void Tidy();

  Environment& env_;
  ReportQueue& reports_;
  JournalWriter journal_;
  JournalGuard guard_{env_};
  Checkpoint checkpoint_;
  Checkpoint saved_;
  bool is_saving_ = false;
  bool has_searched_ = false;
  ActiveRules rules_;
  // The rule ID and the `uid` of each request that the last leader has left as unfinished work.
  // The webhook's record of such a request may still be in the journal, and must not run too.
  std::set<std::pair<std::string, std::string>> inherited_requests_;
  // These times are by the event loop's clock. The last is unset while no poll is under way.
  const std::uint64_t began_;
  std::uint64_t next_poll_;
  std::optional<std::uint64_t> poll_began_;
  TriggerWatches triggers_;
  HeldTargets held_{env_, checkpoint_.rules};
  RemovedRules removed_;
  // These exist once the journal is loaded.
  std::shared_ptr<GenerateRecords> records_;
  std::optional<SyncStateStore> store_;
  std::optional<KeptTriggers> kept_;
  std::optional<BacklogPublisher> publisher_;
  std::optional<TriggerQueue> queue_;
  std::optional<Synchronizer> synchronizer_;
  // The inbox is created only after `kept_` has loaded its requests, because those are older.
  std::optional<RequestInbox> inbox_;
  std::optional<UpdateRequests> update_requests_;
  net::Timer load_, save_, publish_, tidy_;
  net::Timer passes_{env_.loop(), [this] { BeginPasses(); }};
  Jobs jobs_;
  // Queues the IDs of new and edited rules for ReconcileRule.
  controllers::WorkQueue lifecycle_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_CONTROLLER_H_
