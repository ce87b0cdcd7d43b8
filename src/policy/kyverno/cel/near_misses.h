#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_NEAR_MISSES_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_NEAR_MISSES_H_

// Finds the `policyRefs` of an exception that have a policy's name under another kind
// (docs/reference/evaluation/exceptions.md). The loader acts on these near misses, and the webhook
// warns of them. The function is pure.

#include <cstddef>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "policy/common/kinds.h"

namespace portcullis::policy::kyverno {

struct PolicyRef {
  std::string name;
  std::string kind;
};

// Holds the name and then the kind of each policy.
using PolicyNames = std::set<std::pair<std::string, std::string>>;

struct NearMiss {
  std::size_t index = 0;               // the position of the reference
  const PolicyKind* actual = nullptr;  // the kind of a policy that has the reference's name
  // True if that policy treats the exception as invalid. Otherwise it ignores the exception.
  bool stops_policy = false;
};

// Returns a near miss for each reference that leads to no Kyverno CEL policy, and each policy of
// that name which no other reference names. `only_validates` is true for an exception that can
// exempt only from validations, and therefore stops nothing.
std::vector<NearMiss> FindNearMisses(std::span<const PolicyRef> refs, bool only_validates,
                                     const PolicyNames& policies);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_NEAR_MISSES_H_
