#ifndef PORTCULLIS_SERVER_REVIEW_H_
#define PORTCULLIS_SERVER_REVIEW_H_

// The state of an admission request that is kept between its evaluations. Creating a Review does
// not allocate. Only one thread at a time may use it.

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "background/receipt.h"
#include "lookup/session.h"
#include "server/budgets.h"
#include "server/generation.h"
#include "server/tenant_time.h"

namespace portcullis::server {

inline std::uint64_t NanosecondsSince(Time start) {
  return static_cast<std::uint64_t>(
      std::chrono::nanoseconds(std::chrono::steady_clock::now() - start).count());
}

inline constexpr const char* kWorkersAreBusy = "too many costly requests are waiting";

struct Review {
  // A policy that could not be evaluated, so that its result is unknown.
  struct Undecided {
    const policy::PolicyInfo* policy = nullptr;
    std::string why;
    telemetry::Refusal reason = telemetry::Refusal::kLookUp;
    bool denies = false;  // If true, the request is denied even with failurePolicy Ignore.
  };

  Time begun;
  Time deadline;
  Tier tier = Tier::kLoop;
  // The number of the catch-up with the cluster's policies that this request waits for
  // (ClusterWatch::CatchUp).
  std::uint64_t epoch = 0;
  Time resume_at;  // the request is not evaluated again before this time
  lookup::Memo memo;
  // Set once the request is being recorded for background rules.
  std::shared_ptr<const background::Receipt> receipt;

  // The loaded policies that the request uses. This is set when the request is first suspended, and
  // keeps alive the policies that the fields below point to.
  std::shared_ptr<const Generation> generation;
  // The costliest policy at the time when the request exceeded the budget of a tier.
  const policy::PolicyInfo* costliest = nullptr;
  // True if the request runs on the workers for namespaced and Audit policies.
  bool is_low_priority = false;
  // The CPU nanoseconds that low-priority policies have used on the other policies' heavy workers,
  // in all attempts (policy_meter.h).
  std::uint64_t guest_cpu = 0;
  // True once low-priority policies have used up their time on the other policies' heavy workers.
  // From then on, they run only on the low-priority workers.
  bool has_used_up_guest_cpu = false;
  // How many namespaced policies were left out because their worker was not free.
  unsigned withdrawn_tenant_policies = 0;
  std::vector<Undecided> undecided;
  // Policies that have already passed, and are left out of the next evaluation to save memory.
  std::vector<const policy::PolicyInfo*> passed;
  // Policies that get hardly any memory in the next evaluation.
  std::vector<const policy::PolicyInfo*> capped;
  bool masks_secrets = false;
  // True if the user is excluded from policies, but the request is recorded anyway.
  bool is_user_excluded = false;

  // Returns the namespace of the costliest policy, or "" if there is none or it is cluster-wide.
  std::string_view costly_tenant() const {
    return costliest == nullptr ? std::string_view() : costliest->ns;
  }
  // Marks the policy as undecided, because there is no time or no worker for it.
  void LeaveOutForOverload(const policy::PolicyInfo& policy, std::string_view why) {
    Undecided& item = undecided.emplace_back();
    item.policy = &policy;
    item.why = why;
    item.reason = telemetry::Refusal::kOverload;
  }
  Time half_time() const { return begun + (deadline - begun) / 2; }
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_REVIEW_H_
