#ifndef PORTCULLIS_NET_BACKOFF_H_
#define PORTCULLIS_NET_BACKOFF_H_

// Computes exponential backoff with jitter. The functions are thread-safe.

#include <algorithm>
#include <cstdint>

#include "functions/random_text.h"

namespace portcullis::net {

// Returns a random time between `milliseconds` and 1.5 times that value.
inline std::uint64_t Jitter(std::uint64_t milliseconds) {
  return milliseconds + functions::RandomSource()() % (milliseconds / 2 + 1);
}

// Returns the milliseconds to wait after `failures` earlier consecutive failures. The wait is at
// most 3 s for about two minutes, so that recovery from a restart is quick, and then grows to at
// most 30 s.
inline std::uint64_t Backoff(unsigned failures) {
  constexpr unsigned kQuickRetries = 50;
  const std::uint64_t longest = failures < kQuickRetries ? 2'000 : 20'000;
  return Jitter(std::min(longest, std::uint64_t{150} << std::min(failures, 10U)));
}

}  // namespace portcullis::net

#endif  // PORTCULLIS_NET_BACKOFF_H_
