#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_PAUSED_PAIRING_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_PAUSED_PAIRING_H_

// Pairs generated objects with their triggers while the controllers are paused. An object is
// *paired* once a leader has seen it while its trigger existed, and only a paired object is deleted
// with its trigger.
//
// Normally, running the rule pairs its objects. But no rule runs during a pause, and a migration
// from Kyverno starts with one. Without this class, a trigger that is deleted during that pause
// would leave its generated Secret behind. Use it only on the thread of the event loop.

#include <set>
#include <string>
#include <vector>

#include "background/triggers/leader/generated_objects.h"
#include "background/triggers/leader/trigger_watches.h"

namespace portcullis::background {

class PausedPairing {
 public:
  // Starts a timer that does all the work. The arguments must outlive this object.
  PausedPairing(Environment& env, const TriggerWatches& triggers, GeneratedObjects& generated);

 private:
  // A generated object (`downstream`) that is not paired yet.
  struct Candidate {
    Owner owner;
    Downstream downstream;
    ObjectRef trigger;
    // Whether the API server has confirmed that the trigger exists.
    bool exists = false;
  };

  // Returns the next batch of unpaired objects whose trigger the watch shows.
  std::vector<Candidate> Candidates();
  // Reads the trigger of each candidate in a job, as the watch may lag, and pairs the confirmed
  // ones.
  void Check();

  Environment& env_;
  const TriggerWatches& triggers_;
  GeneratedObjects& generated_;
  // The UIDs of the objects that are being checked, or whose check has failed during this pause.
  std::set<std::string> checked_;
  net::Timer timer_;
  Jobs jobs_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_PAUSED_PAIRING_H_
