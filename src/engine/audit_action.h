#ifndef PORTCULLIS_ENGINE_AUDIT_ACTION_H_
#define PORTCULLIS_ENGINE_AUDIT_ACTION_H_

// Tells from a policy's results whether the policy only audits or warns, and so could not have
// denied the request. All functions are pure.

#include <algorithm>
#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

#include "engine/policy_set.h"
#include "policy/common/verdict.h"

namespace portcullis::engine {

inline std::vector<std::string_view> RuleNamesInSet(const PolicySet& set,
                                                    const policy::PolicyInfo& info) {
  for (const PolicySet::Member& member : set.families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      if (&member.set->info(i) == &info) return member.set->rule_names(i);
    }
  }
  return {};
}

// Returns the policy's action if the results in `rows` prove that it only audits or warns.
// Otherwise returns an empty string, because a rule or a binding without a result might enforce.
inline std::string_view ProvenAuditAction(const PolicySet& set, const policy::PolicyInfo& info,
                                          std::span<const policy::ResultRow> rows) {
  if (info.type == nullptr || info.type->family == policy::Family::kNative) return {};
  constexpr std::string_view kGenerated = "autogen-";
  std::vector<std::string_view> rules_without_result;
  if (info.type->has_rules) rules_without_result = RuleNamesInSet(set, info);
  std::erase_if(rules_without_result,
                [&](std::string_view name) { return name.starts_with(kGenerated); });
  std::string_view action;
  for (const policy::ResultRow& row : rows) {
    if (row.policy != &info) continue;
    // The result of a mutate rule has no action, and cannot deny in the validating phase.
    if (!info.type->has_rules || !row.action.empty()) {
      if (policy::Refuses(row.action)) return {};
      action = row.action;
    }
    for (const std::string_view prefix : {"", "autogen-", "autogen-cronjob-"}) {
      if (row.rule.starts_with(prefix))
        std::erase(rules_without_result, row.rule.substr(prefix.size()));
    }
  }
  return rules_without_result.empty() ? action : std::string_view();
}

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_AUDIT_ACTION_H_
