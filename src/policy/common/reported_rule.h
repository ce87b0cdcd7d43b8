#ifndef PORTCULLIS_POLICY_COMMON_REPORTED_RULE_H_
#define PORTCULLIS_POLICY_COMMON_REPORTED_RULE_H_

// Names the rule of a result in a PolicyReport. Pure function.

#include <string_view>

#include "policy/common/family.h"

namespace portcullis::policy {

// Returns `rule`, or "validation" for the unnamed result of a ValidatingPolicy's validations, as in
// Kyverno 1.20. Other outputs leave that result unnamed, because stored baselines identify it so.
inline std::string_view ReportedRule(const PolicyInfo& policy, std::string_view rule,
                                     Outcome outcome) {
  // The results of object validation have no kind of policy.
  const bool validates = policy.type != nullptr && policy.type->family == Family::kKyvernoCel &&
                         policy.type->verb == Verb::kValidate;
  return validates && rule.empty() && outcome != Outcome::kSkip ? "validation" : rule;
}

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_REPORTED_RULE_H_
