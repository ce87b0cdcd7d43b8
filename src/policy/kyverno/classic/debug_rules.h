#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_DEBUG_RULES_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_DEBUG_RULES_H_

// Finds the `validate` rules that check the containers of `kubectl debug`. Under such a rule, an
// existing violation of the Pod does not excuse the request that adds one. The function is pure.

#include "model/policy.h"

namespace portcullis::policy::kyverno::classic {

// Returns true for `podSecurity`, and for a rule whose patterns, conditions, loops or variables
// select `ephemeralContainers` or all groups of `images`. Messages do not count.
bool ChecksDebugContainers(const model::Rule& rule);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_DEBUG_RULES_H_
