#ifndef PORTCULLIS_VALIDATION_CRD_RULE_COST_H_
#define PORTCULLIS_VALIDATION_CRD_RULE_COST_H_

// Estimates the worst-case cost of a CRD's CEL rule, as the API server does when the CRD is
// written. Sums and products saturate at kUnboundedCost.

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

// Returns the worst-case cost of evaluating the rule once. The argument `self` is the type of the
// CEL variables `self` and `oldSelf`.
std::uint64_t EstimateCost(const cel::CheckedAst& rule, const RuleType& self);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_CRD_RULE_COST_H_
