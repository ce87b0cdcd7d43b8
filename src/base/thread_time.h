#ifndef PORTCULLIS_BASE_THREAD_TIME_H_
#define PORTCULLIS_BASE_THREAD_TIME_H_

// Provides the clock that measures the cost of evaluations. Thread-safe.

#include <cstdint>
#include <ctime>

namespace portcullis::base {

// Returns the CPU time of this thread in nanoseconds. Unlike wall time, it does not charge an
// evaluation for the time that other programs take. Each call is a system call.
inline std::uint64_t ThreadCpuTime() {
  timespec time{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return static_cast<std::uint64_t>(time.tv_sec) * 1'000'000'000 +
         static_cast<std::uint64_t>(time.tv_nsec);
}

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_THREAD_TIME_H_
