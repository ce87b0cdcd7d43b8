#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_PAUSED_PAIRING_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_PAUSED_PAIRING_H_

// During a pause, checks that the trigger of each generated object exists. Only after that check
// may the object be deleted with its trigger, and normally a run of the rule makes it. This matters
// because a cut-over from Kyverno starts with a pause. Thread of the loop only.

#include <set>
#include <string>
#include <vector>

#include "background/triggers/leader/generated_objects.h"
#include "background/triggers/leader/trigger_watches.h"

namespace portcullis::background {

class PausedPairing {
 public:
  // All are borrowed.
  PausedPairing(Environment& env, const TriggerWatches& triggers, GeneratedObjects& generated);

 private:
  struct Candidate {
    Owner owner;
    Downstream downstream;
    ObjectRef trigger;
    bool exists = false;
  };

  std::vector<Candidate> Candidates();
  void Check();

  Environment& env_;
  const TriggerWatches& triggers_;
  GeneratedObjects& generated_;
  std::set<std::string> checked_;  // UIDs of downstreams that this pause could not pair
  net::Timer timer_;
  Jobs jobs_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_PAUSED_PAIRING_H_
