#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_GRACE_PERIODS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_GRACE_PERIODS_H_

// Delays the deletion of objects that their loaded rule no longer generates, for example clones
// whose source is missing. RemovedRules does that for deleted rules. Thread of the loop only.

#include <functional>
#include <string>

#include "background/environment.h"
#include "background/triggers/journal/backlog.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

class GracePeriods {
 public:
  struct Callbacks {
    // The rule should look at the trigger again, to delete an object.
    std::function<void(const Owner&)> due;
    // Why the object's period cannot end yet, or empty. `is_overdue`: it ran out a while ago.
    std::function<std::string(const Owner&, const Downstream&, bool is_overdue)> obstacle;
  };
  // `states` is borrowed.
  GracePeriods(Environment& env, TriggerStates& states, Callbacks callbacks);

  // Starts and announces the periods that the outcome asks for. If it `is_complete`, it also ends
  // the owner's other periods.
  void Learn(const PolicyEntry& policy, const Owner& owner, const RuleOutcome& outcome,
             bool is_complete);
  // Ends the periods of the owners for which `keep` is false.
  void Retain(const std::function<bool(const Owner&)>& keep);
  // Starts all periods again.
  void Restart();
  void List(Backlog& out) const;

 private:
  void Begin(GracePeriod& period);
  void ForEach(const std::function<void(const Owner&, Downstream&)>& visit) const;
  // Why a period that has run out goes on; empty if it does not.
  std::string ObstacleTo(const Owner& owner, const Downstream& object) const;
  void Check();

  Environment& env_;
  TriggerStates& states_;
  const Callbacks callbacks_;
  net::Timer timer_;
};

// When a grace period that starts now will end, as a timestamp.
std::string EndOfGracePeriod(const Environment& env);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_GRACE_PERIODS_H_
