#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_PAUSED_PAIRING_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_PAUSED_PAIRING_H_

// Pairs downstreams with their triggers (see Pairing) during a pause, when no rule runs that would
// do so. A cut-over from Kyverno starts with a pause, and a trigger that is deleted in it must
// still take its downstreams with it. Thread of the loop only.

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
