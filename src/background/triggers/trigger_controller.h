#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_TRIGGER_CONTROLLER_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_TRIGGER_CONTROLLER_H_

// Decides which generate and mutate-existing rule must look at which trigger, on the leader
// (docs/controller-internals.md). Thread of the loop only.

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "background/triggers/checkpoint.h"
#include "background/triggers/request_inbox.h"
#include "background/triggers/trigger_queue.h"

namespace portcullis::background {

class TriggerController {
 public:
  // Both are borrowed.
  TriggerController(Environment& env, ReportQueue& reports);

  // Must be called whenever the catalog of the environment's view has changed.
  void Update();
  void Resync();
  // Starts no more work. True once the checkpoint says what has been done.
  bool Drain();
  std::size_t queued() const;

 private:
  struct RuleState : ActiveRule {
    std::string policy_uid;
    std::int64_t digest = 0;  // of the version that `written` belongs to; 0: not known yet
    Moment written;
    bool is_new = false;             // existing triggers have not seen this version
    bool is_redefined = false;       // but they have seen another
    std::set<std::string> swept;     // paths whose existing objects this version has seen
    std::set<std::string> followed;  // paths whose changes reach the rule
  };

  void Load();
  void ReconcileRule(const std::string& id, const controllers::WorkQueue::Done& done);
  void Remove(const std::string& id, const controllers::WorkQueue::Done& done);
  void SweepNew();
  void Sweep(const std::shared_ptr<RuleState>& state, const std::string& path, bool is_resync);
  void FindLostTriggers(const std::shared_ptr<RuleState>& state);
  void OnTrigger(const TriggerWatches::Change& change);
  void OnGenerated(const Owner& owner, Cause cause, const Downstream* former);
  void OnRequest(const AcceptedRequest& request, std::function<void()> done);
  void Save();
  void Tidy();

  Environment& env_;
  ReportQueue& reports_;
  JournalWriter journal_;
  Checkpoint checkpoint_;
  Checkpoint saved_;
  bool is_saving_ = false;
  bool has_searched_ = false;
  std::map<std::string, std::shared_ptr<RuleState>> rules_;  // by RuleId
  std::map<std::string, unsigned> removal_failures_;
  // By policy kind: resourceVersions from the last two calls of Tidy, the older first.
  std::map<std::string, std::array<std::int64_t, 2>> policy_versions_;
  TriggerWatches triggers_;
  GeneratedObjects generated_;
  std::optional<TriggerQueue> queue_;  // once the journal is loaded
  std::optional<RequestInbox> inbox_;
  net::Timer load_, save_, tidy_;
  Jobs jobs_;
  controllers::WorkQueue lifecycle_;  // rules that have come, changed or gone
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_TRIGGER_CONTROLLER_H_
