#include "go/regex_cache.h"

#include <algorithm>
#include <utility>

namespace portcullis::go {

SmallRegex CompileWithSmallCache(std::string_view pattern, std::int64_t max_memory,
                                 const CacheSize& cache) {
  // RE2 treats a much smaller limit as no limit at all.
  constexpr std::int64_t kLeastMemory = 2048;
  constexpr std::int64_t kProgramPerInstruction = 64;
  constexpr std::int64_t kCachePerInstruction = 512;
  const auto memory_for = [&](const Regex& regex) {
    const std::int64_t instructions = regex.instructions();
    return std::min(instructions * kCachePerInstruction, cache.most) +
           instructions * kProgramPerInstruction;
  };
  const auto is_too_large = [](const SmallRegex& one) {
    return !one.regex.ok() && one.regex.error().code == base::ErrorCode::kResourceLimit;
  };
  const auto compile = [&](std::int64_t memory) {
    memory = std::min(memory, max_memory);
    return SmallRegex{Regex::Compile(pattern, memory), memory};
  };
  // The right cache size depends on the number of instructions, which only compiling reveals. So
  // compile with the smallest size first, which is enough for most expressions.
  SmallRegex first = compile(std::max(cache.least, kLeastMemory));
  const bool is_large = is_too_large(first) && first.memory < max_memory;
  if (is_large) first = compile(max_memory);
  if (!first.regex.ok() || (*first.regex)->instructions() == 0) return {std::move(first.regex), 0};
  std::int64_t memory = std::max(memory_for(**first.regex), kLeastMemory);
  if (!is_large && memory <= first.memory) return first;
  for (; memory < max_memory; memory *= 2) {
    if (SmallRegex fitted = compile(memory); !is_too_large(fitted)) return fitted;
  }
  return is_large ? std::move(first) : compile(max_memory);
}

}  // namespace portcullis::go
