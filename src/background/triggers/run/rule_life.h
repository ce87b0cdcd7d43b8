#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_LIFE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_LIFE_H_

// The API calls for the beginning and the end of a rule. They find out when the rule was written
// and whether it has really been removed, and they delete what a removed rule has generated, such
// as the Secrets of a deleted ClusterPolicy. That deletion follows a *grace period*, in which the
// rule can come back or another rule can take the objects over.
//
// `id` names the rule, as in "ClusterPolicy//defaults/add-quota", and `record` is what the leader
// has stored about it. The functions that take a client or a writer block on the API server, so
// call them from a job.

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>

#include "background/evaluator.h"
#include "background/triggers/model/checkpoint.h"
#include "background/triggers/model/downstream.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// Returns when the rule's policy was last written, or the current time if the policy is gone or was
// loaded from a file.
base::Result<Moment> WrittenAt(ClusterClient& client, const std::string& id,
                               const RuleRecord& record);

// Lists the policies of the rule's kind, and returns the resourceVersion of the list. A later watch
// can start there.
base::Result<std::int64_t> CurrentVersion(ClusterClient& client, const std::string& id,
                                          const RuleRecord& record);

// Returns whether the API server confirms that the rule or its policy no longer exists. Returns
// false after an error, and for a policy from a file.
bool IsGoneNow(ClusterClient& client, const std::string& id, RuleRecord record);
// Does the same for a rule without a record, such as one that only an object's labels name.
bool IsGoneNow(ClusterClient& client, const std::string& id);

// Returns `record` with the settings that a removed rule had last, because a user may have told it
// to keep its objects just before deleting it. Returns nullopt if the rule still exists.
//
// It replays the policy's watch events from the resourceVersion in `record`. If that fails, it
// starts from `recent`, an earlier result of CurrentVersion. Expired events are an error. So is a
// deleted CRD, because removing the CRD of the policies must not delete their generated objects.
base::Result<std::optional<RuleRecord>> LastSettings(ClusterClient& client, const std::string& id,
                                                     RuleRecord record, std::int64_t recent);

// A generated object whose rule has been removed.
struct Remnant : Downstream {
  ObjectFacts facts = {};
  // The object's deletion was already *held*: left to the user, because Kyverno might keep it.
  bool is_held = false;
  // The object must stay, because another rule may generate it but could not be evaluated for it.
  bool is_left_for_successor = false;

  static Remnant Of(const Downstream& object, const ObjectFacts& facts, const TriggerState& state,
                    const RuleRecord& record);
  // Returns whether the object counts as a password if it is a Secret. The rule's record does not
  // tell random values from times.
  bool MayBePassword(const RuleRecord& record) const {
    return record.content_digest != 0 && !facts.is_clone;
  }
};

// Returns whether the object will be deleted, held or left after the grace period. DeleteWithRule
// may still find a reason to keep the object, for example that it is irreplaceable.
Decision FateOfRemnant(const std::string& id, const RuleRecord& record, const Remnant& remnant,
                       const PolicyView& view);

// Lists the resources in `generated`, and deletes the objects that must go with the removed rule.
// `known` has what the leader knows about them, by UID. Returns true when it has finished, and
// false if the rule exists again. Fails with kNotFound if the policy's CRD is gone.
// `had_grace_period` is false if the configured period is 0, and fewer objects are then spared.
base::Result<bool> DeleteWithRule(const Writer& writer, const PolicyView& view,
                                  const std::string& id, const RuleRecord& record,
                                  std::span<const ResourcePtr> generated,
                                  const std::map<std::string, Remnant>& known,
                                  bool had_grace_period);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_LIFE_H_
