#ifndef PORTCULLIS_SERVER_ATTEMPT_H_
#define PORTCULLIS_SERVER_ATTEMPT_H_

// One evaluation of an admission request: which policies take part, and with which providers and
// budgets. One thread.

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
  // All is borrowed.
  struct Inputs {
    ServerState& state;
    const Generation& generation;
    const webhooks::Endpoint& endpoint;
    const RoutedHook* hook;  // that the path's revision names, if the generation has it
    Review& review;
    base::Arena& arena;
    input::SecretMask& secrets;  // learns what policies see, if the review asks for it
    std::uint64_t cpu_start;
    std::optional<std::size_t> timed_by;         // the thread whose counters get each policy's time
    std::vector<background::PolicyTime>* times;  // null, or gets the time of each policy too

    // The request is only matched against the rules that it may trigger.
    bool records() const { return endpoint.route() && endpoint.route()->records(); }
    // Messages may quote a Secret that `secrets` has not learnt.
    bool HasUnmaskedSecrets(const match::AdmissionRequest& request) const {
      return !review.masks_secrets && (request.kind.kind == "Secret" || generation.has_secrets);
    }
  };

  explicit Attempt(const Inputs& inputs)
      : in_(inputs), meter_(inputs.state.budgets, inputs.review, inputs.arena, inputs.cpu_start) {}

  // Call it once. The reply may borrow from this.
  webhooks::Reply Run(std::string_view body);

  const PolicyMeter& meter() const { return meter_; }
  // Whether the answer itself says why that policy is left out, with a denial or a warning.
  bool HasAnsweredFor(const Review::Undecided& item) const {
    return has_named_limits_ && (item.denies || item.reason == telemetry::Refusal::kTooLarge);
  }
  bool needs_conversion() const { return routed_ && routed_->NeedsConversion(); }
  bool is_waiting() const { return session_ && session_->is_waiting(); }
  std::span<const lookup::Unanswered> unanswered() const {
    if (!session_) return {};
    return session_->unanswered();
  }

 private:
  bool Prepare(const match::AdmissionRequest& request, engine::Options& options) override;
  void CheckPolicy(const doc::Value& policy, engine::Answer& answer) override;
  void Comment(const match::AdmissionRequest& request, const engine::Options& options,
               engine::Answer& answer) override;
  // Whether the Reviewer will discard this denial and evaluate the request again.
  bool WillBeRepeated(const match::AdmissionRequest& request, const engine::Answer& denial) const;
  void NameDeniedFields(const match::AdmissionRequest& request, engine::Options options,
                        engine::Answer& answer);
  void CheckLabels(const match::AdmissionRequest& request, bool namespaced,
                   engine::Answer& answer) const;
  void NameLimits(engine::Answer& answer);
  void CheckTtl(const match::AdmissionRequest& request, engine::Answer& answer);
  bool Includes(const policy::PolicyInfo& policy) override;
  void Start(const policy::PolicyInfo& policy) override;
  std::string_view Spend(std::uint32_t steps) override { return meter_.Spend(steps); }
  void Stop() override;

  const Inputs& in_;
  PolicyMeter meter_;
  std::optional<lookup::Session> session_;
  std::optional<lookup::ClusterProviders> cluster_;
  std::optional<lookup::RemoteProviders> remote_;  // without a cluster
  std::optional<world::SecretWatch> watch_;
  std::shared_ptr<const schema::TypeTable> types_;
  provider::Providers providers_;
  std::optional<RoutedPolicies> routed_;
  bool skips_tenants_ = false;  // namespaced policies must not mutate this object
  bool is_late_ = false;        // the remaining time belongs to enforcing policies
  bool has_named_limits_ = false;
  const policy::PolicyInfo* timed_ = nullptr;
  // Each Start directly follows a Stop. If that has ended a policy, they share a reading of the
  // clock.
  std::optional<Time> timed_since_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_ATTEMPT_H_
