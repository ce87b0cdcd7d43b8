#ifndef PORTCULLIS_TESTS_SIMULATION_KNOWN_OUTCOMES_H_
#define PORTCULLIS_TESTS_SIMULATION_KNOWN_OUTCOMES_H_

// The rare outcomes that break an invariant, and that only a special case could mend. None of them
// loses a claim, volume, Namespace or password. A judge recognises each by its fault and timing,
// and README.md has a row for each.

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace portcullis::simulation {

enum class KnownOutcome : std::uint8_t {
  kBriefTakeover,
  kFailingPolicyDelaysDeletion,
  kLookalikeAnnotation,
  kMutationOfBriefLeader,
  kBindingWithoutRequest,
  kThrottledRevocation,
  kBindingOfDeletedHeir,
  kBindingAfterSplit,
  kRefusedReplacement,
  kLeftoverForTenant,
  kBindingOfFailingSuccessor,
  kBindingOfFailingHeir,
  kSlowCloneOfOldSource,
  kCount
};

inline constexpr std::array<std::string_view, static_cast<std::size_t>(KnownOutcome::kCount)>
    kKnownOutcomeNames = {"brief-takeover",
                          "failing-policy-delays-deletion",
                          "lookalike-annotation",
                          "mutation-of-brief-leader",
                          "binding-without-request",
                          "throttled-revocation",
                          "binding-of-deleted-heir",
                          "binding-after-split",
                          "refused-replacement",
                          "leftover-for-tenant",
                          "binding-of-failing-successor",
                          "binding-of-failing-heir",
                          "slow-clone-of-old-source"};

// A known outcome that becomes common is a new fault.
inline bool IsTooFrequent(std::uint64_t seeds_with_outcome, std::uint64_t all_seeds) {
  return seeds_with_outcome > 3 && seeds_with_outcome * 100 > all_seeds;
}

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_KNOWN_OUTCOMES_H_
