#ifndef PORTCULLIS_BASE_WORK_METER_H_
#define PORTCULLIS_BASE_WORK_METER_H_

// Lets the server and the controllers interrupt an evaluation. Work is measured in units of about
// ten nanoseconds. Before a piece of work that cannot be interrupted, a function asks for
// permission:
//
//   if (!base::MayWork(list.size() * list.size())) return false;
//
// The few basic functions, such as WildcardMatch and DataEqual, count their own work, and those
// amounts add up. So a loop that calls them only has to check whether it must stop:
//
//   for (const Value& item : items) {
//     if (!base::CountWork(1)) break;
//
// After the meter has refused work, results are meaningless, so the code that installed the meter
// must discard the whole evaluation. A meter belongs to one thread. On a thread without a meter,
// all work is allowed.

#include <cstddef>
#include <cstdint>
#include <utility>

namespace portcullis::base {

class WorkMeter {
 public:
  // Returns true if one piece of work that takes at most `units` may start.
  virtual bool Allows(std::uint64_t units) = 0;
  // Returns true if the evaluation may continue. `units` is the work counted since the last call.
  virtual bool AllowsMore(std::uint64_t units) { return Allows(units); }
  // Returns true if a regular expression with `instructions` instructions may search a text of
  // `bytes` bytes.
  virtual bool AllowsSearch(std::uint64_t bytes, std::uint64_t instructions) {
    return Allows(bytes * instructions);
  }
  // Returns true if a part of a policy that needs at most `bytes` of memory may be compiled. Only
  // the meter that is used while policies load checks this, because a request is limited by its
  // arena.
  virtual bool AllowsCompiling(std::size_t /*bytes*/) { return true; }
  virtual bool has_refused() const = 0;

  // Adds `units` to the count, and returns false if the caller must stop. It calls AllowsMore once
  // per batch of units, or on every call after AllowsMore has refused.
  bool Count(std::uint64_t units) {
    counted_ += units;
    return counted_ < batch_ || Report();
  }

  // The bytes of arena memory that the current policy has used and then freed. See CountFreed.
  std::uint64_t freed_bytes = 0;

  static inline thread_local WorkMeter* current = nullptr;

 protected:
  ~WorkMeter() = default;
  // Returns the units counted since the last call of AllowsMore.
  std::uint64_t unreported() const { return counted_; }

 private:
  [[gnu::noinline]] bool Report() {
    if (AllowsMore(std::exchange(counted_, 0))) return true;
    batch_ = 0;
    return false;
  }

  std::uint64_t counted_ = 0;
  std::uint64_t batch_ = 4096;
};

// The most work that one uninterruptible call in a tenant's policy may do, which takes about twenty
// seconds at worst. Tenants share a worker, and without a limit one call could hold it for an hour.
inline constexpr std::uint64_t kLongestTenantCall = 2'000'000'000;
// Work below this many units is only counted, because asking the meter first is not worth the cost.
inline constexpr std::uint64_t kSmallestCall = 512;
// The number of bytes of text that can be compared, searched or copied in one unit of work.
inline constexpr std::size_t kBytesPerUnit = 8;

// Counts work that has been done, or is about to be. Returns false if the caller should stop.
inline bool CountWork(std::uint64_t units) {
  return WorkMeter::current == nullptr || WorkMeter::current->Count(units);
}

inline bool MayWork(std::uint64_t units) {
  if (units < kSmallestCall) return CountWork(units);
  return WorkMeter::current == nullptr || WorkMeter::current->Allows(units);
}

inline bool MaySearch(std::uint64_t bytes, std::uint64_t instructions) {
  if (bytes * instructions < kSmallestCall) return CountWork(bytes * instructions);
  return WorkMeter::current == nullptr || WorkMeter::current->AllowsSearch(bytes, instructions);
}

inline bool MayCompile(std::size_t bytes) {
  return WorkMeter::current == nullptr || WorkMeter::current->AllowsCompiling(bytes);
}

// Returns true if this thread's meter has refused work. Computed values may then be meaningless, so
// they must not cause a network call.
inline bool WasWorkRefused() {
  return WorkMeter::current != nullptr && WorkMeter::current->has_refused();
}

// Counts memory that a policy gives back to its arena. A policy that fills its arena denies the
// request, whatever its failurePolicy says. So a policy that stays below the limit only by reusing
// memory also denies the request if it runs out of time or steps. Otherwise a user could bypass the
// policy by sending a longer list.
inline void CountFreed(std::size_t bytes) {
  if (WorkMeter::current != nullptr) WorkMeter::current->freed_bytes += bytes;
}

// Returns true if the policy has freed more bytes than the `room` left in its arena. It must then
// finish or deny the request, as CountFreed explains.
inline bool MustFinish(std::size_t room) {
  return WorkMeter::current != nullptr && WorkMeter::current->freed_bytes > room;
}

// A meter that allows a fixed amount of work, and is this thread's meter during its lifetime. The
// work also counts towards the previous meter, which may refuse earlier.
class WorkAllowance final : private WorkMeter {
 public:
  explicit WorkAllowance(std::uint64_t units) : outer_(current), allowed_(units) { current = this; }
  ~WorkAllowance() {
    current = outer_;
    CountWork(unreported());
  }
  WorkAllowance(const WorkAllowance&) = delete;
  WorkAllowance& operator=(const WorkAllowance&) = delete;

  bool has_refused() const override { return has_refused_; }
  std::uint64_t used() const { return reported_ + unreported(); }

 private:
  bool Allows(std::uint64_t units) override {
    reported_ += units;
    const bool outer_allows = outer_ == nullptr || outer_->Count(units);
    has_refused_ = has_refused_ || !outer_allows || reported_ > allowed_;
    return !has_refused_;
  }

  WorkMeter* const outer_;
  const std::uint64_t allowed_;
  std::uint64_t reported_ = 0;
  bool has_refused_ = false;
};

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_WORK_METER_H_
