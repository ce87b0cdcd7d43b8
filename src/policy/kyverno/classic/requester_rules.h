#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_REQUESTER_RULES_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_REQUESTER_RULES_H_

// Finds the `deny` rules that are about who asks, and not about what the object holds. Every stored
// object would count as an existing violation of such a rule, and so could be rewritten by the very
// user whom the rule forbids. All functions are pure.

#include <array>
#include <string_view>

#include "match/request.h"
#include "model/policy.h"
#include "policy/common/reads.h"

namespace portcullis::policy::kyverno::classic {

// The user names of Kubernetes' own components begin with one of these.
inline constexpr std::array<std::string_view, 4> kComponentUserPrefixes = {
    "system:apiserver", "system:kube-", "system:node:", "system:serviceaccount:kube-system:"};

// Returns true for a `deny` that depends on the requester, and on no content or label of the
// object. Messages do not count. `of_policy` is what the policy's matchConditions read.
bool DeniesRequester(const model::Rule& rule, const Reads& of_policy);
// This overload compiles the matchConditions from the policy's `spec`.
bool DeniesRequester(const model::Rule& rule, const doc::Value& spec);

// Returns true for an update that such a rule still tolerates: one by a component of Kubernetes, or
// of an object that is being deleted. Otherwise a claim would never be bound, and no finalizer go.
bool IsUpkeep(const match::AdmissionRequest& request);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_REQUESTER_RULES_H_
