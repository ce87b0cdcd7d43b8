#ifndef PORTCULLIS_PROJECT_SYSTEM_PARALLEL_H_
#define PORTCULLIS_PROJECT_SYSTEM_PARALLEL_H_

// Runs a few slow jobs, such as downloads and builds, side by side.

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <functional>
#include <thread>
#include <vector>

namespace portcullis::project {

// Calls `job` once for each number below `count`, on at most `threads` threads, and waits for all.
inline void RunInParallel(std::size_t count, std::size_t threads,
                          const std::function<void(std::size_t)>& job) {
  std::atomic<std::size_t> next = 0;
  const auto work = [&] {
    for (std::size_t number = next++; number < count; number = next++) job(number);
  };
  std::vector<std::thread> helpers;
  for (std::size_t i = 1; i < std::min(count, threads); ++i) helpers.emplace_back(work);
  work();
  for (std::thread& helper : helpers) helper.join();
}

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_SYSTEM_PARALLEL_H_
