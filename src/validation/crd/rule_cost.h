#ifndef PORTCULLIS_VALIDATION_CRD_RULE_COST_H_
#define PORTCULLIS_VALIDATION_CRD_RULE_COST_H_

// The most that a CRD's rule can cost, as the API server estimates it when the CRD is written.
// Sums and products stop at kUnboundedCost. Pure.

#include <cstdint>
#include <limits>

#include "cel/check/checker.h"
#include "validation/crd/rule_types.h"

namespace portcullis::validation {

inline constexpr std::uint64_t kUnboundedCost = std::numeric_limits<std::uint64_t>::max();

inline std::uint64_t CappedSum(std::uint64_t a, std::uint64_t b) {
  return a > kUnboundedCost - b ? kUnboundedCost : a + b;
}

inline std::uint64_t CappedProduct(std::uint64_t a, std::uint64_t b) {
  return b != 0 && a > kUnboundedCost / b ? kUnboundedCost : a * b;
}

// For one evaluation, in which `self` and `oldSelf` have the type `self`.
std::uint64_t EstimateCost(const cel::CheckedAst& rule, const RuleType& self);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_CRD_RULE_COST_H_
