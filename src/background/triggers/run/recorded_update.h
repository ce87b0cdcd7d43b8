#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RECORDED_UPDATE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RECORDED_UPDATE_H_

// Evaluates a generate rule for an UPDATE request that the webhook has recorded. For example, if
// the request removes a label from a Namespace, the result can show that this very update has made
// the Namespace's generated Secret obsolete. A watch event is not enough. It does not say whether a
// Deployment was updated or only scaled, and scaling must not replace a password.

#include <cstdint>
#include <set>
#include <string>

#include "background/evaluator.h"

namespace portcullis::background {

inline bool IsUpdateOfObject(const match::AdmissionRequest& request) {
  return request.operation == match::Operation::kUpdate && request.sub_resource.empty();
}

// Evaluates only this generate rule. The answer is valid until the next use of `evaluator`.
base::Result<engine::Answer> EvaluateGenerateRule(Evaluator& evaluator, const TriggerRule& rule,
                                                  const match::AdmissionRequest& request);

struct RecordedUpdate {
  // Evaluates the rule for the new trigger in `request`, an AdmissionRequest as JSON, and if needed
  // for the old one. It writes nothing. It blocks on the API server, so call it from a job.
  static base::Result<RecordedUpdate> Evaluate(ClusterClient& client, const PolicyView& view,
                                               const TriggerRule& rule, const std::string& request);

  // Returns whether the rule generated `object` before the update, and does not after it. It is
  // always false unless the controllers predict what Kyverno would delete (--kyverno-compat).
  bool Drops(const ObjectRef& object) const;

  // The rule matches the request, and its conditions hold.
  bool matches = false;
  // The resourceVersion of the trigger before the update.
  std::int64_t replaced_version = 0;
  // The rule matched the old trigger, and does not match the new one.
  bool ends_match = false;
  // The "kind/namespace/name" of each object that the rule generates only for the old trigger.
  std::set<std::string> dropped;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RECORDED_UPDATE_H_
