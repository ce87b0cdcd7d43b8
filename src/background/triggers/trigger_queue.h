#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_TRIGGER_QUEUE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_TRIGGER_QUEUE_H_

// The work of generate and mutate-existing rules, keyed by trigger. Each rule is retried on its
// own. Thread of the loop only.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "background/reports/report_queue.h"
#include "background/triggers/generated_objects.h"
#include "background/triggers/journal.h"
#include "background/triggers/trigger_watches.h"

namespace portcullis::background {

// A rule that is loaded and whose age is known.
struct ActiveRule {
  std::string id;
  const TriggerRule* rule = nullptr;  // of the environment's view; null: it is gone
  Moment since;
  std::map<std::string, ResourcePtr> resources;  // of its triggers, by path
  std::shared_ptr<const std::set<std::string>> lost_triggers;
  // One trigger of the current sweep has done what all others would do.
  mutable bool is_sweep_done = false;
};

class TriggerQueue {
 public:
  struct Item {
    std::shared_ptr<const ActiveRule> rule;
    unsigned causes = 0;
    Moment event = {};                     // the earliest change that it stands for, if any
    std::vector<Downstream> objects = {};  // former downstreams, or finished targets
    std::string request = {};              // as in RuleTask
    std::function<void()> done = {};       // of that request
    bool is_sweep = false;                 // part of a rule's first pass over its triggers
    unsigned attempts = 0;
    unsigned outages = 0;  // transient failures, which do not count as attempts
  };

  // All are borrowed. `origins` are the entries of kOriginShards.
  TriggerQueue(Environment& env, const TriggerWatches& triggers, GeneratedObjects& generated,
               ReportQueue& reports, std::map<std::string, std::string> origins);

  // Without a resource in `trigger`, it is looked up by its UID.
  void Add(const std::string& uid, const ObjectRef& trigger, Item item);
  // Whether a synchronized rule has ever applied to the trigger, as far as is known.
  bool HasApplied(const Owner& owner) const;
  // Visits all unfinished work.
  void ForEach(const std::function<void(const ObjectRef&, const Item&)>& visit) const;
  // Called about once a minute. Forgets the origins of other rules, and of triggers for which
  // `exists` is false.
  void Tidy(const std::vector<std::string>& rules, const std::function<bool(const Owner&)>& exists);
  void Pause() { is_paused_ = true; }
  std::size_t size() const { return work_.size(); }
  std::size_t running() const { return running_; }

 private:
  struct Work {
    ObjectRef trigger;
    std::vector<Item> waiting;
    std::vector<Item> running;
  };
  struct Run;

  static void Merge(std::vector<Item>& items, Item item);
  void Reconcile(const std::string& uid, const controllers::WorkQueue::Done& done);
  // Returns whether to try again.
  bool Finish(const Run& run, std::size_t number, Item& item);
  void Publish(const Run& run, const RuleTask& task, const RuleOutcome& outcome);
  void KeepOrigin(const Run& run, const TriggerRule& rule, const Item& item);
  void SaveOrigin(const std::string& key, const std::function<void()>& done);

  Environment& env_;
  const TriggerWatches& triggers_;
  GeneratedObjects& generated_;
  ReportQueue& reports_;
  JournalWriter journal_;
  std::map<std::string, std::string> origins_;
  std::set<std::string> unused_origins_;
  std::set<std::string> unsaved_origins_;
  std::map<std::string, Work> work_;        // by the UID of the trigger
  std::map<std::string, unsigned> writes_;  // the same, since Tidy
  std::uint64_t last_failure_ = 0;
  std::size_t running_ = 0;
  bool is_paused_ = false;
  Jobs jobs_;
  controllers::WorkQueue queue_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_TRIGGER_QUEUE_H_
