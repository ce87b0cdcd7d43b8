#ifndef PORTCULLIS_BACKGROUND_TRIGGER_READS_H_
#define PORTCULLIS_BACKGROUND_TRIGGER_READS_H_

// Finds the trigger resources that the webhook may not `get`, although a cluster-wide rule reads
// the requesting user. Their AdmissionReviews are recorded unchecked
// (triggers/journal/review_screen.h), so an alert must name them before a client forges a review.
// Use it only on the event loop's thread.

#include <map>
#include <string>

#include "background/environment.h"

namespace portcullis::background {

class TriggerReads {
 public:
  // Both arguments are borrowed. `lacking` gets an entry for each resource that cannot be read.
  TriggerReads(Environment& env, telemetry::Troubles& lacking);

  // Call this when the policies, the served resources or our permissions have changed.
  void Update();

 private:
  // A resource that the webhook must be allowed to `get`.
  struct Need {
    ResourcePtr resource;
    // One of the policies that need to read the resource. The message names it.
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
