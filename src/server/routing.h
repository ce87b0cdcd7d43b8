#ifndef PORTCULLIS_SERVER_ROUTING_H_
#define PORTCULLIS_SERVER_ROUTING_H_

// Decides which webhook evaluates which policy. The URL path of a registered webhook contains a
// revision (webhooks/route.h), and a replica handles a call in one of three ways:
//
// - If the replica has that revision, it evaluates exactly the webhook's policies.
// - If it has moved past the revision, it evaluates all validations, and the mutations that the
//   path names.
// - If it does not know the revision, it first catches up, which leads to one of the cases above.
//
// So a request is always denied if both the registered and the replica's version of the policies
// deny it. A Routing is immutable.

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "controllers/loaded_state.h"
#include "controllers/registration/partial_planner.h"
#include "policy/kyverno/common/exception_scope.h"
#include "webhooks/endpoint.h"
#include "webhooks/generate.h"
#include "webhooks/protected_requests.h"
#include "webhooks/request_filter.h"
#include "world/builder.h"

namespace portcullis::server {

// A registered webhook.
struct RoutedHook {
  // Until this time, the webhook's requests go straight to a worker, because an earlier evaluation
  // blocked an event loop for too long.
  mutable std::atomic<std::chrono::steady_clock::time_point> blocking_until;
  absl::flat_hash_set<const policy::PolicyInfo*> policies;
  bool enforces = false;  // true if one of the policies can deny or change a request
};

struct PolicyTraits {
  bool enforces = false;    // the policy can deny or change a request
  bool uses_roles = false;  // the policy reads the requester's roles
  policy::kyverno::SelfService self_service;
};

// Returns true for namespaced and Audit policies, which must not delay the others (workers.h).
// `traits` may be null.
inline bool IsLowPriority(const policy::PolicyInfo& policy, const PolicyTraits* traits) {
  return !policy.ns.empty() || traits == nullptr || !traits->enforces;
}

class Routing {
 public:
  // Plans the webhooks for the policies that `builder` has built. Without `target`, there are no
  // webhooks. Results are cached across builders that share their KnownDocuments, so
  // `settings_state` must change whenever `target` or `filter` does.
  Routing(world::Builder& builder, const std::shared_ptr<const engine::Snapshot>& snapshot,
          const std::optional<webhooks::WebhookTarget>& target, input::Diagnostics& notes,
          std::vector<webhooks::PolicyNeed> recordings = {},
          const webhooks::RequestFilter& filter = {}, std::uint64_t settings_state = 0);
  Routing(const Routing&) = delete;
  Routing& operator=(const Routing&) = delete;

  // Returns the webhook configurations as JSON, with at most one of each kind.
  const std::vector<std::string>& configurations() const { return configurations_; }
  // Returns the registered webhooks, by revision.
  const std::map<std::string, RoutedHook, std::less<>>& hooks() const { return hooks_; }
  // Returns the generated native policies, by the ClusterObject::place of their Kyverno policy.
  const std::map<std::string, controllers::NativeForm>& native() const { return native_; }
  // Returns the reason why no request can reach the policy named by `place`, or an empty string if
  // one can.
  std::string WhyUnreachable(const std::string& place) const {
    const auto found = unreachable_.find(place);
    return found == unreachable_.end() ? std::string() : found->second;
  }
  // Returns the settings for registering webhooks, or null if there are no webhooks.
  const webhooks::WebhookTarget* target() const { return target_ ? &*target_ : nullptr; }
  // Returns the planner for webhooks that cover only some of the policies, or null if there are no
  // webhooks.
  const std::shared_ptr<const controllers::PartialPlanner>& planner() const { return planner_; }
  // Returns the policy's traits, or null if the policy does nothing at admission.
  const PolicyTraits* Find(const policy::PolicyInfo& policy) const {
    const auto found = traits_.find(&policy);
    return found == traits_.end() ? nullptr : &found->second;
  }
  // Returns the webhook whose revision is in the endpoint's path, or null if there is none.
  const RoutedHook* HookOf(const webhooks::Endpoint& endpoint) const;
  // Returns true if a webhook records requests for the policy's background rules.
  bool Records(const policy::PolicyInfo& policy) const { return recorded_.contains(&policy); }
  const webhooks::Protections& protections() const { return protections_; }

 private:
  void Translate(std::vector<webhooks::PolicyNeed>& needs, const std::vector<doc::Value>& attached,
                 const schema::TypeTable& types, bool is_enabled);

  std::optional<webhooks::WebhookTarget> target_;
  std::map<std::string, std::string> unreachable_;
  std::map<std::string, controllers::NativeForm> native_;
  std::vector<std::string> configurations_;
  std::map<std::string, RoutedHook, std::less<>> hooks_;
  std::shared_ptr<const controllers::PartialPlanner> planner_;
  absl::flat_hash_map<const policy::PolicyInfo*, PolicyTraits> traits_;
  absl::flat_hash_set<const policy::PolicyInfo*> recorded_;
  webhooks::Protections protections_;
};

// Selects the policies that one webhook call evaluates. The constructor's arguments must outlive
// this object.
class RoutedPolicies {
 public:
  RoutedPolicies(const Routing& routing, const webhooks::Endpoint& endpoint,
                 const match::AdmissionRequest& request);
  bool Includes(const policy::PolicyInfo& policy) const;
  // Returns true if this call is responsible for a policy that needs the object in another API
  // version. An outdated webhook, and the webhook that runs mutations a second time, leave such a
  // policy to its own webhook.
  bool NeedsConversion() const;

 private:
  const Routing& routing_;
  const webhooks::Endpoint& endpoint_;
  const RoutedHook* hook_;
  std::string_view namespace_;  // the object's namespace; empty for a Namespace
  webhooks::Protections::Request protected_;
};

// A thread-safe set of the webhook revisions that this replica is known to have caught up with.
class ReachedRevisions {
 public:
  void Add(std::string_view revision) {
    constexpr std::size_t kMax = 4096;  // a forgotten revision only costs another catch-up
    const std::lock_guard lock(mutex_);
    if (revisions_.size() >= kMax) revisions_.clear();
    revisions_.emplace(revision);
  }
  bool Contains(std::string_view revision) const {
    const std::lock_guard lock(mutex_);
    return revisions_.contains(revision);
  }

 private:
  mutable std::mutex mutex_;
  std::set<std::string, std::less<>> revisions_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_ROUTING_H_
