#ifndef PORTCULLIS_SERVER_GENERATION_H_
#define PORTCULLIS_SERVER_GENERATION_H_

// What is in force: one state of all policies, with a number that grows by one with each.
//
// A Generation never changes. One thread publishes; every loop has a Subscription, which looks at a
// counter for each request and takes a lock only when there is something new.

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "engine/snapshot.h"
#include "server/exception_uses.h"
#include "server/policy_folder.h"
#include "telemetry/metrics.h"

namespace portcullis::server {

struct Generation : ServedPolicies {
  std::uint64_t number = 0;

  std::vector<BrokenPolicy> broken;
  std::vector<std::string> idle;               // what admission cannot do
  std::vector<lookup::Unreadable> unreadable;  // what policies read of the cluster in vain

  std::string header;  // that tells the number in answers, with CR LF

  // The counters of each policy. They are shared by the generations that have it.
  std::vector<std::shared_ptr<telemetry::PolicyCounters>> counters;
  absl::flat_hash_map<const policy::PolicyInfo*, telemetry::PolicyCounters*> counters_of;
  ExceptionUses exception_uses;
  // Policies whose failures are not told when the request passes.
  absl::flat_hash_set<const policy::PolicyInfo*> unreported;
};

class Publisher {
 public:
  void Publish(std::shared_ptr<const Generation> generation) {
    const std::lock_guard lock(mutex_);
    current_ = std::move(generation);
    version_.store(version_.load(std::memory_order_relaxed) + 1, std::memory_order_release);
  }
  // Null before the first.
  std::shared_ptr<const Generation> current() const {
    const std::lock_guard lock(mutex_);
    return current_;
  }

 private:
  friend class Subscription;
  mutable std::mutex mutex_;
  std::shared_ptr<const Generation> current_;
  std::atomic<std::uint64_t> version_{0};
};

// Of one thread. What Get() gave stays valid until the next call.
class Subscription {
 public:
  explicit Subscription(const Publisher& publisher) : publisher_(publisher) {}

  const Generation* Get() {
    const std::uint64_t version = publisher_.version_.load(std::memory_order_acquire);
    if (version != version_) {
      current_ = publisher_.current();
      version_ = version;
    }
    return current_.get();
  }

  // What Get() gave last.
  const std::shared_ptr<const Generation>& held() const { return current_; }

 private:
  const Publisher& publisher_;
  std::shared_ptr<const Generation> current_;
  std::uint64_t version_ = 0;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_GENERATION_H_
