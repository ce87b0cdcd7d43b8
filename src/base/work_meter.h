#ifndef PORTCULLIS_BASE_WORK_METER_H_
#define PORTCULLIS_BASE_WORK_METER_H_

// Lets the server interrupt a function whose time is not linear in its input, such as a regular
// expression match. The function asks before each piece of work:
//
//   if (!base::MayWork(text.size() * program_size)) return false;
//
// After a refusal its result is meaningless, so whoever installs a meter must discard the whole
// evaluation. A meter belongs to one thread; without one, everything is allowed.

#include <cstddef>
#include <cstdint>

namespace portcullis::base {

class WorkMeter {
 public:
  // `units` is an upper bound, in operations of about ten nanoseconds.
  virtual bool Allows(std::uint64_t units) = 0;
  // `bytes` is an upper bound of the memory for a part of a policy. Only a meter around the loading
  // of a policy counts that, because a request has the limit of its arena.
  virtual bool AllowsCompiling(std::size_t /*bytes*/) { return true; }
  virtual bool has_refused() const = 0;

  static inline thread_local WorkMeter* current = nullptr;

 protected:
  ~WorkMeter() = default;
};

// About ten seconds at worst. Tenants share a worker, which one call could hold for an hour.
inline constexpr std::uint64_t kLongestTenantCall = 1'000'000'000;

inline bool MayWork(std::uint64_t units) {
  constexpr std::uint64_t kNegligible = 512;
  return units < kNegligible || WorkMeter::current == nullptr || WorkMeter::current->Allows(units);
}

inline bool MayCompile(std::size_t bytes) {
  return WorkMeter::current == nullptr || WorkMeter::current->AllowsCompiling(bytes);
}

// Whether values may be meaningless, and so must not cause a network call.
inline bool WasWorkRefused() {
  return WorkMeter::current != nullptr && WorkMeter::current->has_refused();
}

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_WORK_METER_H_
