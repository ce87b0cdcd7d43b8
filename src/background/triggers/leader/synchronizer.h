#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_SYNCHRONIZER_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_SYNCHRONIZER_H_

// Connects the parts that keep the objects of synchronized rules current. It compares what the
// watch shows of each generated object with what its *holder*, the rule and trigger in its labels,
// has last wanted. If they differ, it queues the holder, offers the object to another rule or
// trigger that wants it, or has it swept. Use the class only on the thread of the event loop.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "background/triggers/leader/generated_objects.h"
#include "background/triggers/leader/lookup_watches.h"
#include "background/triggers/leader/sweeper.h"
#include "background/triggers/leader/trigger_queue.h"
#include "background/triggers/leader/wants.h"

namespace portcullis::background {

class Synchronizer {
 public:
  // The other parts of the controller, which must outlive this object.
  struct Parts {
    const ActiveRules& rules;
    // Checkpoint::rules, in which this class notes the resources of each rule's objects.
    std::map<std::string, RuleRecord>& records;
    const TriggerWatches& triggers;
    TriggerQueue& queue;
    SyncStateStore& store;
    // Returns true while the requests that the last leader has left may still be unhandled.
    std::function<bool()> is_catching_up;
    // Is called when GeneratedObjects::is_synced may have become true.
    std::function<void()> synced;
  };

  Synchronizer(Environment& env, std::shared_ptr<GenerateRecords> records, Parts parts);

  GeneratedObjects& generated() { return generated_; }
  Sweeper& sweeper() { return sweeper_; }
  const Sweeper& sweeper() const { return sweeper_; }
  // Returns true if the rule has run for the trigger, or holds an object or an entry for it.
  bool Knows(const Owner& owner) const;
  bool HoldsAccess(const Owner& owner) const;

  // These two are TriggerQueue::Parts::prepare and `learn` for a synchronized rule.
  void Prepare(const std::string& uid, RuleTask& task);
  void Learn(const TriggerJob& job, const RuleTask& task, const RuleOutcome& outcome);
  // Call it after the change has been queued.
  void OnTriggerChanged(const TriggerWatches::Change& change);
  // Call it when the rule with this ID has begun a pass, or its removal is settled.
  void OnRuleChanged(const std::string& id);
  // Call it after the policies or discovery have changed.
  void Update();
  // Lets the holder's objects follow their rule without a comparison.
  void Approve(const Owner& holder);
  // Holds the objects that could not be compared. Call it before the comparison ends.
  void HoldUncompared();
  // Repeats the lookups that no watch follows, for the rules that generate access.
  void Poll();
  // Makes up for events that a watch has missed, and forgets what is no longer needed. Call it
  // about once a minute.
  void Tidy();
  void List(Backlog& out);

 private:
  using Haste = Sweeper::Haste;

  // Returns null unless the rule is loaded, and synchronizes objects of stored triggers.
  std::shared_ptr<ActiveRule> FindRule(const std::string& id) const;
  // Returns false if the rule or the trigger is unknown.
  bool Queue(const Owner& owner, WorkItem item, const ObjectRef* trigger = nullptr);
  bool IsIntact(const WantedObject& wanted) const;
  void OnObject(const ObjectRef& ref, const GeneratedObject* before, const GeneratedObject* after);
  // Queues the rule and trigger if the object is not as they have left it.
  void Repair(const Owner& owner, const ObjectRef& ref);
  // Decides what the object needs next. `trigger` is given if the holder's trigger is known to be
  // gone.
  void Reconsider(const ObjectRef& ref, Haste haste, const ObjectRef* gone_trigger = nullptr);
  // Returns true if another rule or trigger has been asked to take the object over.
  bool Release(const ObjectRef& ref, const GeneratedObject& object, bool is_trigger_gone);
  // Lets another rule or trigger create an object that `owner` has stopped wanting.
  void OfferMissing(const Owner& owner, const ObjectRef& ref);
  // Handles what the holder wanted `before`, and all that it holds.
  void Settle(const Owner& owner, const Wants::Entry& before, Haste haste,
              const ObjectRef* gone_trigger);
  void RefreshHolders(const Owner& sharer, const Wants::Entry& entry);

  Environment& env_;
  const std::shared_ptr<GenerateRecords> records_;
  const Parts parts_;
  Wants wants_;
  // What has happened during a run.
  struct Running {
    // LookupWatches::clock before the run.
    std::uint64_t clock = 0;
    // The objects of which the watch has shown a change. The run may have made it.
    std::vector<ObjectRef> changed = {};
    // The objects of other rules or triggers that were deleted during the run. The run may have
    // read one just before its deletion, and so has not created it.
    std::vector<ObjectRef> deleted = {};
    bool is_trigger_deleted = false;
  };
  std::map<Owner, Running> running_;
  // The rules and triggers that wait for the objects of an earlier trigger of the same name.
  std::set<Owner> awaiting_;
  GeneratedObjects generated_;
  LookupWatches lookups_;
  Sweeper sweeper_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_SYNCHRONIZER_H_
