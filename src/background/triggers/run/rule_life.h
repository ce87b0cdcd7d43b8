#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_LIFE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_LIFE_H_

// The API calls for the beginning and the end of a rule. They find out when the rule was written,
// and whether it has really been removed.
//
// `id` names the rule, as in "ClusterPolicy//defaults/add-quota", and `record` is what the leader
// has stored about it. The functions block on the API server, so call them from a job.

#include <cstdint>
#include <optional>
#include <string>

#include "background/evaluator.h"
#include "background/triggers/model/checkpoint.h"

namespace portcullis::background {

// Returns when the rule's policy was last written, or the current time if the policy is gone or was
// loaded from a file.
base::Result<Moment> WrittenAt(ClusterClient& client, const std::string& id,
                               const RuleRecord& record);

// Returns whether the API server confirms that the rule or its policy no longer exists. Returns
// false after an error, and for a policy from a file.
bool IsGoneNow(ClusterClient& client, const std::string& id, RuleRecord record);

// How far LastSettings has come with a policy's history, so that another attempt is quick. Both
// members are resourceVersions.
struct HistorySearch {
  // The first version to try.
  std::int64_t start = 0;
  // The API server refuses a watch from this version.
  std::int64_t too_old = 0;
};

// Returns `record` with the settings that a removed rule had last, because a user may have told it
// to keep its objects just before deleting it. Returns nullopt if the rule still exists.
//
// It fails if the API server has forgotten that version, or does not send it in time. It also fails
// if the policy's CRD was deleted, because that must not delete the generated objects.
base::Result<std::optional<RuleRecord>> LastSettings(ClusterClient& client, const std::string& id,
                                                     RuleRecord record, HistorySearch& search);

// Returns true if the CRD of the rule's policy has been deleted. That happens when Kyverno is
// uninstalled, and deletes all policies.
base::Result<bool> HasLostCrd(ClusterClient& client, const std::string& id,
                              const RuleRecord& record);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_LIFE_H_
