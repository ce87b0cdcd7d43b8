#ifndef PORTCULLIS_BACKGROUND_TRIGGER_READS_H_
#define PORTCULLIS_BACKGROUND_TRIGGER_READS_H_

// Finds the triggers that the webhook may not `get`, although a cluster-wide rule reads their
// requester. Their reviews are recorded unchecked (triggers/journal/review_screen.h), so an alert
// must name them before somebody invents one. Thread of the loop only.

#include <map>
#include <string>

#include "background/environment.h"

namespace portcullis::background {

class TriggerReads {
 public:
  // Both are borrowed. `lacking` gets an entry for each such resource.
  TriggerReads(Environment& env, telemetry::Troubles& lacking);

  // The policies, the resources or our permissions have changed.
  void Update();

 private:
  struct Need {
    ResourcePtr resource;
    // One of the policies that need it, for the message.
    std::string policy;
  };

  void Check(const std::string& name, const controllers::WorkQueue::Done& done);

  Environment& env_;
  telemetry::Complaints complaints_;
  // The key is the resource as the chart value triggerReads names it.
  std::map<std::string, Need> needs_;
  Jobs jobs_;
  controllers::WorkQueue queue_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGER_READS_H_
