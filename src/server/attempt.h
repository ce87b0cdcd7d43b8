#ifndef PORTCULLIS_SERVER_ATTEMPT_H_
#define PORTCULLIS_SERVER_ATTEMPT_H_

// Runs one evaluation of an admission request. It chooses the policies that take part, and sets up
// their providers and budgets. The class is not thread-safe.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "lookup/cluster_providers.h"
#include "server/policy_meter.h"
#include "server/state.h"
#include "webhooks/post.h"
#include "world/secret_watch.h"

namespace portcullis::server {

class Attempt final : private webhooks::RequestSetup, private policy::PolicyTimer {
 public:
  // Everything that the inputs refer to must outlive the attempt.
  struct Inputs {
    ServerState& state;
    const Generation& generation;
    const webhooks::Endpoint& endpoint;
    // The webhook that the revision in the URL path names, or null if the generation does not know
    // it.
    const RoutedHook* hook;
    Review& review;
    base::Arena& arena;
    // Collects the Secret values that policies see, if `review.masks_secrets` is set.
    input::SecretMask& secrets;
    std::uint64_t cpu_start;
    // The index of the thread whose counters get each policy's time, if the policies are timed.
    std::optional<std::size_t> timed_by;
    // If this is not null, it also gets the time of each policy.
    std::vector<background::PolicyTime>* times;
    // The tenants' shares of this thread, if it is an event loop.
    TenantShares* shares = nullptr;

    // Returns true if the webhook only records requests for background rules. The request is then
    // only matched against those rules.
    bool records() const { return endpoint.route() && endpoint.route()->records(); }
    // Returns true if messages may quote a Secret value that `secrets` has not collected.
    bool HasUnmaskedSecrets(const match::AdmissionRequest& request) const {
      return !review.masks_secrets && (request.kind.kind == "Secret" || generation.has_secrets);
    }
  };

  explicit Attempt(const Inputs& inputs)
      : in_(inputs),
        meter_(inputs.state.budgets, inputs.review, inputs.arena, inputs.cpu_start, inputs.shares) {
  }

  // Evaluates the request. Call this only once. The reply may point into this object.
  webhooks::Reply Run(std::string_view body);

  const PolicyMeter& meter() const { return meter_; }
  // Returns true if the response already explains, in a denial or a warning, why the policy of
  // `item` was left out.
  bool ResponseExplains(const Review::Undecided& item) const {
    return has_reported_limits_ && (item.denies || item.reason == telemetry::Refusal::kTooLarge);
  }
  bool needs_conversion() const { return routed_ && routed_->NeedsConversion(); }
  bool is_waiting() const { return session_ && session_->is_waiting(); }
  std::span<const lookup::Unanswered> unanswered() const {
    if (!session_) return {};
    return session_->unanswered();
  }

 private:
  bool Prepare(const match::AdmissionRequest& request, engine::Options& options) override;
  void CheckPolicy(const match::AdmissionRequest& request, engine::Answer& answer) override;
  void Comment(const match::AdmissionRequest& request, const engine::Options& options,
               engine::Answer& answer) override;
  // Returns true if the Reviewer will discard this denial and evaluate the request again.
  bool WillBeRepeated(const match::AdmissionRequest& request, const engine::Answer& denial) const;
  void NameDeniedFields(const match::AdmissionRequest& request, engine::Options options,
                        engine::Answer& answer);
  void CheckLabels(const match::AdmissionRequest& request, bool namespaced,
                   engine::Answer& answer) const;
  void ReportLimits(engine::Answer& answer);
  void CheckTtl(const match::AdmissionRequest& request, engine::Answer& answer);
  // Returns true if the policy must be left out, because the request has waited in vain for the
  // worker that the policy needs.
  bool LacksWorker(const policy::PolicyInfo& policy) const;
  bool Includes(const policy::PolicyInfo& policy) override;
  void Start(const policy::PolicyInfo& policy) override;
  std::string_view Spend(std::uint32_t steps) override { return meter_.Spend(steps); }
  void Stop() override;

  const Inputs& in_;
  PolicyMeter meter_;
  std::optional<lookup::Session> session_;
  std::optional<lookup::ClusterProviders> cluster_;
  std::optional<lookup::RemoteProviders> remote_;  // used only when there is no cluster
  std::optional<world::SecretWatch> watch_;
  std::shared_ptr<const schema::TypeTable> types_;
  provider::Providers providers_;
  std::optional<RoutedPolicies> routed_;
  bool skips_tenants_ = false;  // namespaced policies must not mutate this object
  bool is_late_ = false;        // If true, the remaining time is reserved for enforcing policies.
  bool has_reported_limits_ = false;
  const policy::PolicyInfo* timed_ = nullptr;
  // When the current policy began. Each Start() directly follows a Stop(), so the end time of one
  // policy is reused as the start time of the next.
  std::optional<Time> timed_since_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_ATTEMPT_H_
