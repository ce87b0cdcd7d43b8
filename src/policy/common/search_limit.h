#ifndef PORTCULLIS_POLICY_COMMON_SEARCH_LIMIT_H_
#define PORTCULLIS_POLICY_COMMON_SEARCH_LIMIT_H_

// Limits the length of the text that a namespaced policy's regular expression may search in a
// cluster. A search cannot be interrupted, so the limit is based on its worst case.

#include <cstdint>
#include <string>

#include "base/work_meter.h"
#include "policy/common/family.h"

namespace portcullis::policy {

// Returns an error message if the search is too long, or an empty string if it is allowed.
inline std::string WhySearchIsTooLong(const PolicyInfo& policy, std::uint64_t bytes,
                                      std::uint64_t instructions) {
  if (policy.ns.empty() || bytes * instructions <= base::kLongestTenantCall) return {};
  return "a text of " + std::to_string(bytes) +
         " bytes is too long for its regular expression: in a namespaced policy, one of " +
         std::to_string(instructions) + " instructions may search " +
         std::to_string(base::kLongestTenantCall / instructions) +
         " bytes; split the expression, write + in place of counts such as {1,100}, or make "
         "the policy cluster-wide";
}

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_SEARCH_LIMIT_H_
