#ifndef PORTCULLIS_TESTS_SIMULATION_SEEDED_SCHEDULER_H_
#define PORTCULLIS_TESTS_SIMULATION_SEEDED_SCHEDULER_H_

// The clock, the event loops and the threads of a simulation. One thing runs at a time, and a seed
// chooses which. Time passes only when nothing can run.
//
// The linker sends the product's calls of libuv and of the system's clocks here (CMakeLists.txt),
// so no code can read another time. At most one scheduler exists at a time.

#include <ucontext.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "background/cluster/scheduler.h"

namespace portcullis::simulation {

// Unlike the standard distributions, it gives the same numbers with every C++ library.
class Dice {
 public:
  explicit Dice(std::uint64_t seed) : random_(seed) {}
  std::uint64_t Below(std::uint64_t limit) { return limit == 0 ? 0 : random_() % limit; }
  bool Chance(unsigned percent) { return Below(100) < percent; }

 private:
  std::mt19937_64 random_;
};

class SeededScheduler final : public background::Scheduler {
 public:
  using EventId = std::pair<std::uint64_t, std::uint64_t>;  // when it is due, and a serial number

  // While it exists, the wall clock is ahead of the true time by `*offset`, or shows the true time
  // if `offset` is null. The events and tasks that are started meanwhile keep that clock, so
  // `offset` must outlive them. Monotonic clocks are not affected.
  class WallClock {
   public:
    WallClock(SeededScheduler& scheduler, const std::chrono::milliseconds* offset)
        : scheduler_(scheduler), outer_(std::exchange(scheduler.offset_, offset)) {}
    ~WallClock() { scheduler_.offset_ = outer_; }
    WallClock(const WallClock&) = delete;
    WallClock& operator=(const WallClock&) = delete;

   private:
    SeededScheduler& scheduler_;
    const std::chrono::milliseconds* const outer_;
  };

  // `start` is in seconds since 1970. It also seeds the random values of policies and backoffs.
  SeededScheduler(std::uint64_t seed, std::int64_t start);
  ~SeededScheduler() override;
  SeededScheduler(const SeededScheduler&) = delete;
  SeededScheduler& operator=(const SeededScheduler&) = delete;

  std::uint64_t now() const { return now_; }  // milliseconds since 1970
  // Returns what the wall clock of the running code shows, in milliseconds since 1970.
  std::uint64_t WallTime() const {
    return now_ + static_cast<std::uint64_t>(offset_ == nullptr ? 0 : offset_->count());
  }
  Dice& dice() { return dice_; }

  // An event must not block.
  EventId After(std::uint64_t milliseconds, std::function<void()> event);
  void Cancel(const EventId& id) { events_.erase(id); }
  void Start(std::function<void()> task) override;
  void Block(const std::function<bool()>& is_done,
             std::optional<std::uint64_t> milliseconds) override;

  // The rest is for the test itself, and not for tasks or events.
  // By default, one task in ten starts up to 50 ms late.
  void AllowLateStarts(bool allows) { allows_late_starts_ = allows; }
  void RunFor(std::uint64_t milliseconds);
  // Runs the simulation until the task has ended.
  void Complete(const std::function<void()>& task);

 private:
  struct Task {
    std::function<void()> body;
    ucontext_t context{};
    void* stack = nullptr;
    const std::function<bool()>* is_done = nullptr;  // what it waits for; null: only `until`
    std::optional<std::uint64_t> until;
    const std::chrono::milliseconds* offset = nullptr;  // of its wall clock
    bool has_ended = false;
  };

  static void EnterTask();
  void Resume(std::size_t number);
  // Runs one task or event, or else moves the clock, but not beyond `end`. False: it is there.
  bool Step(std::uint64_t end);

  Dice dice_;
  bool allows_late_starts_ = true;
  std::uint64_t now_;
  const std::chrono::milliseconds* offset_ = nullptr;  // of the running code's wall clock
  std::uint64_t serial_ = 0;
  std::uint64_t steps_now_ = 0;  // since the clock last moved
  std::map<EventId, std::function<void()>> events_;
  std::vector<std::unique_ptr<Task>> tasks_;
  Task* running_ = nullptr;
  ucontext_t main_{};
};

// Ends the process: the simulation cannot go on, or has met something that it does not model.
[[noreturn]] void Abort(const std::string& why);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_SEEDED_SCHEDULER_H_
