#include "seeded_scheduler.h"

#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <uv.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <unordered_map>

#include "functions/random_text.h"

namespace portcullis::simulation {
namespace {

constexpr std::size_t kStackBytes = std::size_t{2} << 20;

// Other threads, such as that of the log, keep the real clock.
thread_local SeededScheduler* current_scheduler = nullptr;

std::vector<void*>& FreeStacks() {
  static std::vector<void*> stacks;
  return stacks;
}

void* TakeStack() {
  if (FreeStacks().empty())
    return mmap(nullptr, kStackBytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  void* stack = FreeStacks().back();
  FreeStacks().pop_back();
  return stack;
}

// The timers that run, and the wake-ups that were sent.
std::unordered_map<const void*, SeededScheduler::EventId>& PendingHandles() {
  static std::unordered_map<const void*, SeededScheduler::EventId> handles;
  return handles;
}

void StopHandle(const void* handle) {
  if (const auto pending = PendingHandles().extract(handle))
    current_scheduler->Cancel(pending.mapped());
}

template <typename Handle>
void StartHandle(Handle* handle, void (*callback)(Handle*), std::uint64_t milliseconds) {
  StopHandle(handle);
  PendingHandles()[handle] = current_scheduler->After(milliseconds, [handle, callback] {
    PendingHandles().erase(handle);
    callback(handle);
  });
}

}  // namespace

void Abort(const std::string& why) {
  std::fprintf(stderr, "the simulation aborts: %s\n", why.c_str());
  std::abort();
}

SeededScheduler::SeededScheduler(std::uint64_t seed, std::int64_t start)
    : dice_(seed), now_(static_cast<std::uint64_t>(start) * 1000) {
  functions::RandomSource().seed(seed);
  current_scheduler = this;
}

SeededScheduler::~SeededScheduler() {
  for (const std::unique_ptr<Task>& task : tasks_) FreeStacks().push_back(task->stack);
  current_scheduler = nullptr;
}

SeededScheduler::EventId SeededScheduler::After(std::uint64_t milliseconds,
                                                std::function<void()> event) {
  auto on_its_clock = [this, offset = offset_, event = std::move(event)] {
    const WallClock clock(*this, offset);
    event();
  };
  const EventId id(now_ + milliseconds, ++serial_);
  events_.emplace(id, std::move(on_its_clock));
  return id;
}

void SeededScheduler::Start(std::function<void()> task) {
  Task& started = *tasks_.emplace_back(std::make_unique<Task>());
  started.body = std::move(task);
  started.until = now_ + (allows_late_starts_ && dice_.Chance(10) ? dice_.Below(50) : 0);
  started.offset = offset_;
  started.stack = TakeStack();
  getcontext(&started.context);
  started.context.uc_stack = {.ss_sp = started.stack, .ss_flags = 0, .ss_size = kStackBytes};
  started.context.uc_link = &main_;
  makecontext(&started.context, &SeededScheduler::EnterTask, 0);
}

void SeededScheduler::EnterTask() {
  Task& task = *current_scheduler->running_;
  std::exchange(task.body, nullptr)();
  task.has_ended = true;
}

void SeededScheduler::Block(const std::function<bool()>& is_done,
                            std::optional<std::uint64_t> milliseconds) {
  if (running_ == nullptr) Abort("an event loop blocks");
  running_->is_done = &is_done;
  running_->until = milliseconds ? std::optional(now_ + *milliseconds) : std::nullopt;
  running_->offset = offset_;
  swapcontext(&running_->context, &main_);
}

void SeededScheduler::Resume(std::size_t number) {
  running_ = tasks_[number].get();
  const WallClock clock(*this, running_->offset);
  swapcontext(&main_, &running_->context);
  if (const Task* task = std::exchange(running_, nullptr); task->has_ended) {
    FreeStacks().push_back(task->stack);
    tasks_.erase(tasks_.begin() + static_cast<std::ptrdiff_t>(number));
  }
}

bool SeededScheduler::Step(std::uint64_t end) {
  constexpr std::uint64_t kMaxStepsAtOnce = 1'000'000;
  if (++steps_now_ > kMaxStepsAtOnce) Abort("something loops without waiting");
  std::uint64_t next = events_.empty() ? end : std::min(end, events_.begin()->first.first);
  // Each runnable task and the first due event are chosen equally often.
  std::uint64_t choices = !events_.empty() && events_.begin()->first.first <= now_ ? 1 : 0;
  std::optional<std::size_t> chosen;
  for (std::size_t i = 0; i < tasks_.size(); ++i) {
    const Task& task = *tasks_[i];
    if (task.until) next = std::min(next, *task.until);
    const bool can_run =
        (task.until && *task.until <= now_) || (task.is_done != nullptr && (*task.is_done)());
    if (can_run && dice_.Below(++choices) == 0) chosen = i;
  }
  if (chosen) {
    Resume(*chosen);
  } else if (choices != 0) {
    events_.extract(events_.begin()).mapped()();
  } else if (now_ == end) {
    return false;
  } else {
    now_ = next;
    steps_now_ = 0;
  }
  return true;
}

void SeededScheduler::RunFor(std::uint64_t milliseconds) {
  for (const std::uint64_t end = now_ + milliseconds; Step(end);) {
  }
}

void SeededScheduler::Complete(const std::function<void()>& task) {
  constexpr std::uint64_t kLongestTask = 600'000;
  bool has_ended = false;
  Start([&] {
    task();
    has_ended = true;
  });
  const std::uint64_t end = now_ + kLongestTask;
  while (!has_ended) {
    if (!Step(end)) Abort("a task never ends");
  }
}

}  // namespace portcullis::simulation

using portcullis::simulation::current_scheduler;
using portcullis::simulation::PendingHandles;

extern "C" {

int clock_gettime(clockid_t clock, timespec* out) noexcept {
  if (current_scheduler == nullptr) return static_cast<int>(syscall(SYS_clock_gettime, clock, out));
  const std::uint64_t now =
      clock == CLOCK_REALTIME ? current_scheduler->WallTime() : current_scheduler->now();
  out->tv_sec = static_cast<std::time_t>(now / 1000);
  out->tv_nsec = static_cast<long>(now % 1000 * 1'000'000);
  return 0;
}

std::time_t __wrap_time(std::time_t* out) {
  timespec now{};
  clock_gettime(CLOCK_REALTIME, &now);
  if (out != nullptr) *out = now.tv_sec;
  return now.tv_sec;
}

int __wrap_RAND_bytes(unsigned char* bytes, int count) {
  std::generate_n(bytes, count, [] {
    return static_cast<unsigned char>(portcullis::functions::RandomSource()());
  });
  return 1;
}

int __wrap_uv_loop_init(uv_loop_t*) { return 0; }
int __wrap_uv_loop_close(uv_loop_t*) { return 0; }
int __wrap_uv_run(uv_loop_t*, uv_run_mode) { return 0; }
std::uint64_t __wrap_uv_now(const uv_loop_t*) { return current_scheduler->now(); }
int __wrap_uv_is_active(const uv_handle_t* handle) {
  return PendingHandles().contains(handle) ? 1 : 0;
}
void __wrap_uv_close(uv_handle_t* handle, uv_close_cb closed) {
  portcullis::simulation::StopHandle(handle);
  closed(handle);
}

int __wrap_uv_timer_init(uv_loop_t*, uv_timer_t*) { return 0; }
int __wrap_uv_timer_start(uv_timer_t* timer, uv_timer_cb callback, std::uint64_t milliseconds,
                          std::uint64_t repeat) {
  if (repeat != 0) portcullis::simulation::Abort("a timer repeats");
  portcullis::simulation::StartHandle(timer, callback, milliseconds);
  return 0;
}
int __wrap_uv_timer_stop(uv_timer_t* timer) {
  portcullis::simulation::StopHandle(timer);
  return 0;
}
std::uint64_t __wrap_uv_timer_get_due_in(const uv_timer_t* timer) {
  return PendingHandles().at(timer).first - current_scheduler->now();
}

int __wrap_uv_async_init(uv_loop_t*, uv_async_t* async, uv_async_cb callback) {
  async->async_cb = callback;
  return 0;
}
int __wrap_uv_async_send(uv_async_t* async) {
  if (!PendingHandles().contains(async))
    portcullis::simulation::StartHandle(async, async->async_cb, 0);
  return 0;
}

}  // extern "C"
