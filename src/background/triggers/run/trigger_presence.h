#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_TRIGGER_PRESENCE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_TRIGGER_PRESENCE_H_

// Checks whether the object of an admission request still exists. The webhook records some requests
// so that the leader can run rules for them later, and the object may be deleted in between. For
// example, Ann's request to create the Namespace `shop` must not give her a RoleBinding in a new
// `shop` that Bob has created since.

#include <cstdint>
#include <string>

#include "background/cluster/cluster_client.h"
#include "background/triggers/model/timed_decisions.h"

namespace portcullis::background {

// Returns whether `trigger`, the object of the request, still exists, is gone or was replaced.
// `request` is an AdmissionRequest as JSON. `uid` is the trigger's UID, or empty if it has none.
// `queued` is when the leader queued the request, in Unix seconds, and stands in for a missing
// creationTimestamp. It blocks on the API server, so call it from a job.
base::Result<Presence> PresenceOf(ClusterClient& client, const std::string& request,
                                  const ObjectRef& trigger, const std::string& uid,
                                  std::int64_t queued);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_TRIGGER_PRESENCE_H_
