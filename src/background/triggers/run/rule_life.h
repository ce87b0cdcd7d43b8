#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_LIFE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_LIFE_H_

// Asks the API server when a rule was written and whether it is really gone, and deletes the
// objects of a removed rule. Functions that take a client or writer block.

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>

#include "background/evaluator.h"
#include "background/triggers/model/checkpoint.h"
#include "background/triggers/model/downstream.h"
#include "background/triggers/model/trigger_state.h"

namespace portcullis::background {

// When the policy of the rule with this RuleId was last written; now, if it is from a file or gone.
base::Result<Moment> WrittenAt(ClusterClient& client, const std::string& id,
                               const RuleRecord& record);

// The resourceVersion of a list of all policies of the rule's kind. A later watch can start there.
base::Result<std::int64_t> CurrentVersion(ClusterClient& client, const std::string& id,
                                          const RuleRecord& record);

// Whether the API server says that no policy has the rule now. False for a policy from a file.
bool IsGoneNow(ClusterClient& client, const std::string& id, RuleRecord record);

// The record of a rule that is no longer loaded, with the settings of its last version. Nullopt:
// the policy still has the rule. Fails if the API server no longer knows that version, or if the
// policy went with its CRD. `recent` is a resourceVersion from which on to look if `record` is too
// old.
base::Result<std::optional<RuleRecord>> LastSettings(ClusterClient& client, const std::string& id,
                                                     RuleRecord record, std::int64_t recent);

// A downstream of a removed rule.
struct Remnant : Downstream {
  bool is_held = false;                // its deletion was held before
  bool is_left_for_successor = false;  // another rule may want it, but has not been able to tell

  static Remnant Of(const Downstream& object, const TriggerState& state, const RuleRecord& record);
};

// Whether the object is deleted, held or left after the grace period, as far as the watch shows.
Decision FateOfRemnant(const std::string& id, const RuleRecord& record, const Remnant& remnant,
                       const PolicyView& view);

// Deletes the downstreams of a removed rule. `known` has those that the watch shows, by UID. False:
// the policy has the rule again. Fails with kNotFound if its CRD is gone.
base::Result<bool> DeleteWithRule(const Writer& writer, const PolicyView& view,
                                  const std::string& id, const RuleRecord& record,
                                  std::span<const ResourcePtr> generated,
                                  const std::map<std::string, Remnant>& known,
                                  bool had_grace_period);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_LIFE_H_
