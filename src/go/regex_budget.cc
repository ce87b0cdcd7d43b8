#include "go/regex_budget.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "base/work_meter.h"
#include "go/regex_cache.h"

namespace portcullis::go {
namespace {

thread_local RegexBudget* current_regex_budget = nullptr;

// Asks the work meter whether the pattern may be parsed. RE2 parses a pattern before it applies its
// memory limit, and each Unicode class takes 20 KiB in the parser.
bool MayParseRegex(std::string_view pattern) {
  constexpr std::uint64_t kWorkOfByte = 2000;
  constexpr std::uint64_t kWorkOfClass = 300'000;
  std::uint64_t work = pattern.size() * kWorkOfByte;
  for (std::size_t at = 1; at < pattern.size(); ++at) {
    if (pattern[at - 1] == '\\' && (pattern[at] == 'p' || pattern[at] == 'P')) work += kWorkOfClass;
  }
  return base::MayWork(work);
}

}  // namespace

RegexBudget::RegexBudget(int instructions)
    : outer_(std::exchange(current_regex_budget, this)),
      least_memory_(std::min<std::int64_t>(std::int64_t{24} * instructions, 4 << 20)),
      left_(instructions) {}

RegexBudget::~RegexBudget() { current_regex_budget = outer_; }

// Compiles the pattern with a fraction of the remaining cache memory, so that any number of
// expressions fit.
RegexBudget::Compiled RegexBudget::CompileWithShareOfCache(std::string_view pattern,
                                                           std::int64_t max_memory) {
  SmallRegex compiled = CompileWithSmallCache(pattern, max_memory,
                                              {.least = cache_left_ / 32, .most = cache_left_ / 4});
  cache_left_ -= std::min(compiled.memory, cache_left_);
  return std::move(compiled.regex);
}

RegexBudget::Compiled RegexBudget::CompileUncounted(std::string_view pattern) {
  RegexBudget* budget = current_regex_budget;
  return budget == nullptr ? Regex::Compile(pattern)
                           : budget->CompileWithShareOfCache(pattern, kMostRegexMemory);
}

RegexBudget::Compiled RegexBudget::Compile(std::string_view pattern) {
  RegexBudget* budget = current_regex_budget;
  if (budget == nullptr) return Regex::Compile(pattern);
  if (const auto known = budget->known_.find(pattern); known != budget->known_.end())
    return known->second;
  if (!budget->is_exceeded() && MayParseRegex(pattern)) {
    // Limit RE2's memory by the remaining budget, so that a far too large expression fails early.
    // An instruction takes about 12 bytes, so 16 leave some room. The limit never exceeds
    // kMostRegexMemory.
    Compiled regex = budget->CompileWithShareOfCache(
        pattern,
        std::clamp(std::int64_t{16} * budget->left_, budget->least_memory_, kMostRegexMemory));
    if (!regex.ok() && regex.error().code != base::ErrorCode::kResourceLimit) return regex;
    budget->left_ = regex.ok() ? budget->left_ - (*regex)->instructions() : -1;
    if (!budget->is_exceeded()) return budget->known_.emplace(pattern, *regex).first->second;
  }
  return base::Error(base::ErrorCode::kResourceLimit, "the regular expressions are too large");
}

}  // namespace portcullis::go
