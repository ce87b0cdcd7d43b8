#ifndef PORTCULLIS_BASE_WORK_METER_H_
#define PORTCULLIS_BASE_WORK_METER_H_

// Lets the server and the controllers interrupt an evaluation. Work is measured in units of about
// ten nanoseconds. A function asks before a piece of work that cannot be interrupted:
//
//   if (!base::MayWork(list.size() * list.size())) return false;
//
// The few functions that all others call, such as WildcardMatch and DataEqual, count their work,
// and those amounts add up. So a loop whose body is not constant only has to stop in time:
//
//   for (const Value& item : items) {
//     if (!base::CountWork(1)) break;
//
// After a refusal results are meaningless, so whoever installs a meter must discard the whole
// evaluation. A meter belongs to one thread; without one, everything is allowed.

#include <cstddef>
#include <cstdint>
#include <utility>

namespace portcullis::base {

class WorkMeter {
 public:
  // `units` is an upper bound for one piece of work.
  virtual bool Allows(std::uint64_t units) = 0;
  // `units` is the sum of what has been counted since the last call.
  virtual bool AllowsMore(std::uint64_t units) { return Allows(units); }
  // A regular expression of that many instructions is about to search a text.
  virtual bool AllowsSearch(std::uint64_t bytes, std::uint64_t instructions) {
    return Allows(bytes * instructions);
  }
  // `bytes` is an upper bound of the memory for a part of a policy. Only a meter around the loading
  // of a policy counts that, because a request has the limit of its arena.
  virtual bool AllowsCompiling(std::size_t /*bytes*/) { return true; }
  virtual bool has_refused() const = 0;

  // Calls AllowsMore once the amounts have added up, and each time after that has refused.
  bool Count(std::uint64_t units) {
    counted_ += units;
    return counted_ < batch_ || Report();
  }

  // The arena memory that the current policy has used and given back. See CountFreed.
  std::uint64_t freed_bytes = 0;

  static inline thread_local WorkMeter* current = nullptr;

 protected:
  ~WorkMeter() = default;
  // What has been counted since the last call of AllowsMore.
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

// About twenty seconds at worst. Tenants share a worker, which one call could hold for an hour.
inline constexpr std::uint64_t kLongestTenantCall = 2'000'000'000;
// Less than this is not worth a question of its own, so it is only counted.
inline constexpr std::uint64_t kSmallestCall = 512;
// How many bytes of text can be compared, searched or copied in one unit.
inline constexpr std::size_t kBytesPerUnit = 8;

// Counts work that has been done, or is about to be. False: the caller should stop.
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

// Whether values may be meaningless, and so must not cause a network call.
inline bool WasWorkRefused() {
  return WorkMeter::current != nullptr && WorkMeter::current->has_refused();
}

// Counts memory that a policy gives back to its arena. A policy that fills its memory denies the
// request whatever its failurePolicy says. One that avoids that only by reusing memory must finish:
// if it runs out of time or steps, it denies too. Otherwise a longer list would switch it off.
inline void CountFreed(std::size_t bytes) {
  if (WorkMeter::current != nullptr) WorkMeter::current->freed_bytes += bytes;
}

// Whether the policy has freed more than the `room` that its arena has left.
inline bool MustFinish(std::size_t room) {
  return WorkMeter::current != nullptr && WorkMeter::current->freed_bytes > room;
}

// A meter that allows a fixed amount of work for as long as it exists. That work also counts for
// the meter that was there before, which may refuse earlier.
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
