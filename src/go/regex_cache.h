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

// The default memory limit of Regex::Compile, in bytes. No expression may use more.
inline constexpr std::int64_t kMostRegexMemory = 32 << 20;

struct CacheSize {
  std::int64_t least = 0;  // the bytes that every expression gets
  std::int64_t most = 0;   // the most bytes for a large expression, whose states are larger
};

struct SmallRegex {
  base::Result<std::shared_ptr<const Regex>> regex;
  std::int64_t memory = 0;  // the bytes that the program and its cache may take
};

// Compiles the pattern with a small cache. It fails in exactly the cases in which
// Regex::Compile(pattern, max_memory) fails.
SmallRegex CompileWithSmallCache(std::string_view pattern, std::int64_t max_memory,
                                 const CacheSize& cache);

}  // namespace portcullis::go

#endif  // PORTCULLIS_GO_REGEX_CACHE_H_
