#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RECORDED_UPDATE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RECORDED_UPDATE_H_

// What a recorded update of a trigger means for a generate rule. A watch shows that the trigger has
// changed, but only the request shows that this was no write to a subresource such as /scale.

#include <cstdint>
#include <set>
#include <string>

#include "background/evaluator.h"

namespace portcullis::background {

inline bool IsUpdateOfObject(const match::AdmissionRequest& request) {
  return request.operation == match::Operation::kUpdate && request.sub_resource.empty();
}

struct RecordedUpdate {
  // `request` is an AdmissionRequest as JSON. Blocks.
  static base::Result<RecordedUpdate> Evaluate(ClusterClient& client, const PolicyView& view,
                                               const TriggerRule& rule, const std::string& request);

  // Whether the rule generated the object before this update, and does not after it. It is known
  // only with --kyverno-compat.
  bool Drops(const ObjectRef& object) const;

  bool matches = false;               // the rule generates for this request
  std::int64_t replaced_version = 0;  // the resourceVersion of the old trigger
  bool ends_match = false;            // the rule matched the old trigger, and not the new one
  std::set<std::string> dropped;      // kind, namespace and name of what only the old one generates
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RECORDED_UPDATE_H_
