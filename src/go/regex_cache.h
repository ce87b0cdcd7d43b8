#ifndef PORTCULLIS_GO_REGEX_CACHE_H_
#define PORTCULLIS_GO_REGEX_CACHE_H_

// RE2 builds an automaton while it searches, and keeps it for as long as the expression lives. So a
// policy's expression gets only a small cache. When that is full, RE2 empties it or uses a slower
// algorithm, with the same result. A long text is searched by a temporary copy of the expression,
// which has a large cache (regex.cc). Thread-safe.

#include <cstdint>
#include <memory>
#include <string_view>

#include "go/regex.h"

namespace portcullis::go {

// The default of Regex::Compile, which is also the bound for any expression.
inline constexpr std::int64_t kMostRegexMemory = 32 << 20;

struct CacheSize {
  std::int64_t least = 0;  // for any expression
  std::int64_t most = 0;   // for one with many instructions, whose states are larger
};

struct SmallRegex {
  base::Result<std::shared_ptr<const Regex>> regex;
  std::int64_t memory = 0;  // that its program and its cache can take
};

// It fails exactly if Regex::Compile(pattern, max_memory) does.
SmallRegex CompileWithSmallCache(std::string_view pattern, std::int64_t max_memory,
                                 const CacheSize& cache);

}  // namespace portcullis::go

#endif  // PORTCULLIS_GO_REGEX_CACHE_H_
