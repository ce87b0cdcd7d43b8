#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_TRIGGER_PRESENCE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_TRIGGER_PRESENCE_H_

// Checks whether the object of a recorded request still exists. A request that has waited must not
// run for a new object of the same name, or be retried for ever for a deleted one. Blocks.

#include <cstdint>
#include <string>

#include "background/cluster/cluster_client.h"
#include "background/triggers/model/timed_decisions.h"

namespace portcullis::background {

// `request` is an AdmissionRequest as JSON, and `uid` that of `trigger`, or empty if no stored
// object stands for it. `queued` is when the leader took the request from the journal, in seconds.
base::Result<Presence> PresenceOf(ClusterClient& client, const std::string& request,
                                  const ObjectRef& trigger, const std::string& uid,
                                  std::int64_t queued);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_TRIGGER_PRESENCE_H_
