#ifndef PORTCULLIS_BACKGROUND_CLUSTER_SCHEDULER_H_
#define PORTCULLIS_BACKGROUND_CLUSTER_SCHEDULER_H_

// Takes the place of the operating system's threads in the simulation of the controllers
// (tests/simulation). It runs one task at a time, and switches only where a task blocks.

#include <cstdint>
#include <functional>
#include <optional>

namespace portcullis::background {

class Scheduler {
 public:
  virtual ~Scheduler() = default;

  // Runs `task` later, never during this call.
  virtual void Start(std::function<void()> task) = 0;
  // Suspends the calling task until `is_done` holds, or the time has passed.
  virtual void Block(const std::function<bool()>& is_done,
                     std::optional<std::uint64_t> milliseconds) = 0;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_CLUSTER_SCHEDULER_H_
