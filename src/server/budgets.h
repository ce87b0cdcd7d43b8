#ifndef PORTCULLIS_SERVER_BUDGETS_H_
#define PORTCULLIS_SERVER_BUDGETS_H_

// Divides the memory limit of the process. Requests can take three quarters of it; the rest is for
// policies and caches.

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>

namespace portcullis::server {

// Where a request is evaluated. One that outgrows a tier starts again in the next, so that it never
// holds up cheaper ones.
enum class Tier : std::uint8_t {
  kLoop,    // the event loop that read it
  kMedium,  // a worker
  kHeavy,   // one of few workers with much memory
};

struct TierBudget {
  std::size_t max_body = 0;          // larger requests skip the tier
  std::chrono::milliseconds cpu{0};  // for a request; 0: until its deadline
  std::size_t memory = 0;            // for a request
  std::uint64_t max_work = 0;        // of a call that cannot be interrupted (base/work_meter.h)
};

struct Budgets {
  static constexpr std::size_t kMiB = std::size_t{1} << 20;
  static constexpr std::size_t kDefaultLimit = 256 * kMiB;  // without a cgroup limit
  // The parsed review of any update that etcd stores by default fits into this.
  static constexpr std::size_t kStoredReview = 40 * kMiB;

  Budgets(std::size_t memory_limit, std::size_t threads, std::size_t max_body)
      : limit(memory_limit),
        loops(threads),
        heavy_workers(std::clamp<std::size_t>(limit / (1024 * kMiB), 1, threads)),
        bodies(std::max(limit / 8, 2 * max_body)),
        look_ups(limit / 8),
        lists(std::max(limit / 8, 8 * kMiB)),
        cache(limit / 16 * 3),
        watches(limit / (kMiB / 2)),
        heavy_memory(std::min(limit / 8 * 3 / (heavy_workers + 1), 384 * kMiB)),
        policy_memory(heavy_memory / 3 * 2),
        light_memory(std::min(limit / 8 / (2 * threads + 1), policy_memory / 2)) {}

  TierBudget Of(Tier tier) const {
    using std::chrono::milliseconds;
    if (tier == Tier::kLoop) return {light_memory / 32, milliseconds(10), light_memory, 2'000'000};
    if (tier == Tier::kMedium)
      return {light_memory / 8, milliseconds(100), light_memory, 20'000'000};
    return {std::numeric_limits<std::size_t>::max(), milliseconds(0), heavy_memory,
            std::numeric_limits<std::uint64_t>::max()};
  }
  // For the values of one parsed review.
  std::size_t review_memory() const { return std::max(heavy_memory, kStoredReview); }
  // Loops and workers. Each worker tier has one more thread, for namespaced and Audit policies.
  std::size_t threads() const { return 2 * loops + heavy_workers + 2; }

  std::size_t limit;
  std::size_t loops;  // and as many medium workers
  std::size_t heavy_workers;
  std::size_t bodies;    // of requests that are incomplete or waiting
  std::size_t look_ups;  // responses of the API server
  std::size_t lists;     // pages that an API client is receiving
  std::size_t cache;     // objects that are watched because policies read them
  std::size_t watches;   // how many the controllers may hold; one takes about 80 KiB
  std::size_t heavy_memory;
  std::size_t policy_memory;
  std::size_t light_memory;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_BUDGETS_H_
