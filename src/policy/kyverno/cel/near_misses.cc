#include "policy/kyverno/cel/near_misses.h"

#include <algorithm>

namespace portcullis::policy::kyverno {
namespace {

// A deletion cannot be undone, so every kind counts for a policy that deletes. For other policies,
// only a misspelt kind or the namespaced variant counts. Otherwise the leftover exception of a
// removed policy would switch off a namesake, such as one that generates a default-deny rule.
// `named` is null if the reference's kind is no kind of policy.
bool IsStoppedByWrongKind(const PolicyKind& actual, const PolicyKind* named) {
  if (actual.family != Family::kKyvernoCel || actual.validates()) return false;
  return actual.verb == Verb::kDelete || named == nullptr ||
         (named->family == actual.family && named->verb == actual.verb);
}

}  // namespace

std::vector<NearMiss> FindNearMisses(std::span<const PolicyRef> refs, bool only_validates,
                                     const PolicyNames& policies) {
  std::vector<NearMiss> misses;
  for (std::size_t i = 0; i < refs.size(); ++i) {
    const PolicyRef& ref = refs[i];
    const PolicyKind* named = FindPolicyKind(ref.kind);
    if (named != nullptr && named->family == Family::kKyvernoCel &&
        policies.contains({ref.name, ref.kind}))
      continue;
    for (auto at = policies.lower_bound({ref.name, ""});
         at != policies.end() && at->first == ref.name; ++at) {
      const PolicyKind* actual = FindPolicyKind(at->second);
      const auto names_it = [&](const PolicyRef& other) {
        return other.name == ref.name && other.kind == at->second;
      };
      if (actual == nullptr || std::ranges::any_of(refs, names_it)) continue;
      misses.push_back({i, actual, !only_validates && IsStoppedByWrongKind(*actual, named)});
    }
  }
  return misses;
}

}  // namespace portcullis::policy::kyverno
