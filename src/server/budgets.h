#ifndef PORTCULLIS_SERVER_BUDGETS_H_
#define PORTCULLIS_SERVER_BUDGETS_H_

// Divides the memory limit of the process into budgets. Requests can take three quarters of the
// limit, and the rest is for policies and caches.

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>

namespace portcullis::server {

// The kind of thread that evaluates a request. A request that exceeds the budget of one tier starts
// again in a higher tier, so that it never delays cheaper requests.
enum class Tier : std::uint8_t {
  kLoop,    // the event loop that read the request
  kMedium,  // a worker thread
  kHeavy,   // one of a few worker threads with much memory
};

struct TierBudget {
  std::size_t max_body = 0;          // larger requests skip the tier
  std::chrono::milliseconds cpu{0};  // CPU time per request; 0 means until its deadline
  std::size_t memory = 0;            // bytes per request
  // The most work that one uninterruptible call may do (base/work_meter.h).
  std::uint64_t max_work = 0;
  // The part of `cpu` that namespaced policies get together, unless the thread is their own worker.
  // The heavy tier has 0, because it limits them as guests (policy_meter.h).
  std::chrono::microseconds tenant_cpu{0};
};

struct Budgets {
  static constexpr std::size_t kMiB = std::size_t{1} << 20;
  static constexpr std::size_t kDefaultLimit = 256 * kMiB;  // used when there is no cgroup limit
  // This much memory holds the parsed AdmissionReview of an update to any object within etcd's
  // default size limit.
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
    using std::chrono::microseconds;
    using std::chrono::milliseconds;
    if (tier == Tier::kLoop)
      return {light_memory / 32, milliseconds(10), light_memory, 2'000'000, microseconds(300)};
    if (tier == Tier::kMedium)
      return {light_memory / 8, milliseconds(100), light_memory, 20'000'000, milliseconds(3)};
    return {std::numeric_limits<std::size_t>::max(), milliseconds(0), heavy_memory,
            std::numeric_limits<std::uint64_t>::max()};
  }
  // Returns the memory that the parsed values of one AdmissionReview may take.
  std::size_t review_memory() const { return std::max(heavy_memory, kStoredReview); }
  // Returns the number of event loops and workers. Each worker tier has one extra thread, for
  // namespaced and Audit policies.
  std::size_t threads() const { return 2 * loops + heavy_workers + 2; }

  std::size_t limit;
  std::size_t loops;  // The number of event loops, which is also the number of medium workers.
  std::size_t heavy_workers;
  std::size_t bodies;    // bytes for bodies of incomplete or waiting requests
  std::size_t look_ups;  // bytes for the responses to lookups
  std::size_t lists;     // bytes for the list pages that an API client is receiving
  std::size_t cache;     // bytes for the watched objects that policies read
  std::size_t watches;   // the controllers' limit of watches; each takes about 80 KiB
  std::size_t heavy_memory;
  std::size_t policy_memory;
  std::size_t light_memory;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_BUDGETS_H_
