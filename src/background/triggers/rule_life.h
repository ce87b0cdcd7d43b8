#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RULE_LIFE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RULE_LIFE_H_

// The beginning and the end of a generate or mutate-existing rule. Blocks.

#include <cstdint>
#include <set>
#include <span>
#include <string>

#include "background/evaluator.h"
#include "background/triggers/checkpoint.h"
#include "background/triggers/downstream.h"

namespace portcullis::background {

// When the policy of the rule with this RuleId was last written; now, if it is from a file or gone.
base::Result<Moment> WrittenAt(ClusterClient& client, const std::string& id,
                               const RuleRecord& record);

// A current resourceVersion of the policies of that kind.
base::Result<std::int64_t> CurrentVersion(ClusterClient& client, const std::string& id,
                                          const RuleRecord& record);

// Deletes the downstreams of a rule that is no longer loaded, but only if the API server confirms
// that the rule is gone, that its last version asked for that, and that the CRD of its policy
// stays. `recent` is a resourceVersion from which on to look if `record` is too old. `confirmed`
// has UIDs (Downstream::is_confirmed). False: the policy still has the rule.
base::Result<bool> RemoveRule(const Writer& writer, const PolicyView& view, const std::string& id,
                              RuleRecord record, std::int64_t recent,
                              std::span<const ResourcePtr> generated,
                              const std::set<std::string>& confirmed);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RULE_LIFE_H_
