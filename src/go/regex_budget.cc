#include "go/regex_budget.h"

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
    constexpr std::int64_t kMemory = std::int64_t{4} << 20;  // about 350,000 instructions
    Compiled regex = Regex::Compile(pattern, kMemory);
    if (!regex.ok() && regex.error().code != base::ErrorCode::kResourceLimit) return regex;
    budget->left_ = regex.ok() ? budget->left_ - (*regex)->instructions() : -1;
    if (!budget->is_exceeded()) return budget->known_.emplace(pattern, *regex).first->second;
  }
  return base::Error(base::ErrorCode::kResourceLimit, "the regular expressions are too large");
}

}  // namespace portcullis::go
