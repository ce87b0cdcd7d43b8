#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_GRACE_PERIODS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_GRACE_PERIODS_H_

// Times the *grace period*, the delay before the leader deletes an object that its rule no longer
// generates. Suppose that a rule clones a Secret into each Namespace, and somebody deletes the
// original. Each clone then gets a grace period, and stays if the original returns in time.
//
// This class deletes nothing. When a period is over, it asks for the rule to run again, and that
// run deletes the object if it is still obsolete. The objects of a deleted rule are timed by
// RemovedRules instead.
//
// A Downstream is a generated object, and its Owner is the rule and trigger that generated it. Use
// the class only on the thread of the event loop.

#include <functional>
#include <string>

#include "background/environment.h"
#include "background/triggers/journal/backlog.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

class GracePeriods {
 public:
  struct Callbacks {
    // Asks for the owner's rule to run for the owner's trigger, because a period is over.
    std::function<void(const Owner&)> due;
    // Called when an object's time is up. Returns why the deletion must wait longer, for example
    // because another rule may take the object over, or "" if it need not. `is_overdue` is true
    // once the time has been up for a minute.
    std::function<std::string(const Owner&, const Downstream&, bool is_overdue)> obstacle;
  };
  // `states` has the generated objects, in which the periods are kept. It must outlive this object.
  GracePeriods(Environment& env, TriggerStates& states, Callbacks callbacks);

  // Takes the outcome of running the owner's rule. It starts a period for each newly obsolete
  // object, with a log line and an Event, and cancels the period of each object that was generated
  // again. `is_complete` says that the outcome names all obsolete objects, so the owner's other
  // periods are cancelled too.
  void Learn(const PolicyEntry& policy, const Owner& owner, const RuleOutcome& outcome,
             bool is_complete);
  // Cancels the periods of the owners for which `keep` returns false. Their objects stay.
  void Retain(const std::function<bool(const Owner&)>& keep);
  // Starts all periods again from the beginning. The leader calls it when a pause ends.
  void Restart();
  // Call it when the rule with the ID `gone` is deleted or recreated. Some objects may be past
  // their period, waiting for that rule to take them over. They get a new period, so that a
  // replacement for the rule has time to appear.
  void OnSuccessorGone(const std::string& gone);
  // Adds each object that is in a grace period to `out`, for `portcullis triggers list`.
  void List(Backlog& out) const;

 private:
  void Begin(GracePeriod& period);
  // Visits each object that has a grace period.
  void ForEach(const std::function<void(const Owner&, Downstream&)>& visit) const;
  // If the object's time is up but its deletion must still wait, returns why. Otherwise returns "".
  std::string ObstacleTo(const Owner& owner, const Downstream& object) const;
  // Marks the periods that are over, calls Callbacks::due for them, and sets the timer for the
  // rest.
  void Check();

  Environment& env_;
  TriggerStates& states_;
  const Callbacks callbacks_;
  net::Timer timer_;
};

// Returns when a grace period that starts now will end, as an RFC 3339 timestamp.
std::string EndOfGracePeriod(const Environment& env);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_GRACE_PERIODS_H_
