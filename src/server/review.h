#ifndef PORTCULLIS_SERVER_REVIEW_H_
#define PORTCULLIS_SERVER_REVIEW_H_

// What is kept of an admission request between its evaluations. Creating one does not allocate. One
// thread at a time.

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "background/receipt.h"
#include "lookup/session.h"
#include "server/budgets.h"
#include "server/generation.h"

namespace portcullis::server {

using Time = std::chrono::steady_clock::time_point;

inline std::uint64_t NanosecondsSince(Time start) {
  return static_cast<std::uint64_t>(
      std::chrono::nanoseconds(std::chrono::steady_clock::now() - start).count());
}

inline constexpr const char* kWorkersAreBusy = "too many costly requests are waiting";

struct Review {
  // A policy whose result nobody knows.
  struct Undecided {
    const policy::PolicyInfo* policy = nullptr;
    std::string why;
    telemetry::Refusal reason = telemetry::Refusal::kLookUp;
    bool denies = false;  // even under Ignore
  };

  Time begun;
  Time deadline;
  Tier tier = Tier::kLoop;
  std::uint64_t epoch = 0;  // the catch-up that it has asked for
  Time resume_at;           // it waits until then
  lookup::Memo memo;
  std::shared_ptr<const background::Receipt> receipt;  // once it is being recorded

  // Set once the evaluation is suspended: the policies below belong to it.
  std::shared_ptr<const Generation> generation;
  const policy::PolicyInfo* costliest = nullptr;  // when it outgrew a tier
  bool is_low_priority = false;                   // that policy is namespaced or only audits
  std::uint64_t guest_cpu = 0;                    // nanoseconds, in all attempts (policy_meter.h)
  bool has_evicted_guests = false;                // from now on, they run only on their own workers
  std::vector<Undecided> undecided;
  std::vector<const policy::PolicyInfo*> passed;  // left out to save their memory
  std::vector<const policy::PolicyInfo*> capped;  // they get hardly any memory
  bool masks_secrets = false;
  bool is_user_excluded = false;  // of a request that is recorded all the same

  Time half_time() const { return begun + (deadline - begun) / 2; }
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_REVIEW_H_
