#include "go/regex_budget.h"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace portcullis::go {
namespace {

thread_local RegexBudget* current_regex_budget = nullptr;

}  // namespace

RegexBudget::RegexBudget(int instructions)
    : outer_(std::exchange(current_regex_budget, this)), left_(instructions) {}

RegexBudget::~RegexBudget() { current_regex_budget = outer_; }

RegexBudget::Compiled RegexBudget::Compile(std::string_view pattern) {
  RegexBudget* budget = current_regex_budget;
  if (budget == nullptr) return Regex::Compile(pattern);
  if (const auto known = budget->known_.find(pattern); known != budget->known_.end())
    return known->second;
  if (!budget->is_exceeded()) {
    // 4 MiB hold about 350,000 instructions. The upper bound is that of any expression.
    Compiled regex = Regex::Compile(
        pattern, std::clamp<std::int64_t>(std::int64_t{16} * budget->left_, 4 << 20, 32 << 20));
    if (!regex.ok() && regex.error().code != base::ErrorCode::kResourceLimit) return regex;
    budget->left_ = regex.ok() ? budget->left_ - (*regex)->instructions() : -1;
    if (!budget->is_exceeded()) return budget->known_.emplace(pattern, *regex).first->second;
  }
  return base::Error(base::ErrorCode::kResourceLimit, "the regular expressions are too large");
}

}  // namespace portcullis::go
