#ifndef PORTCULLIS_SERVER_ROUTING_H_
#define PORTCULLIS_SERVER_ROUTING_H_

// Which webhook evaluates which policy. The path of a registered webhook carries a revision
// (webhooks/route.h), and a replica is in one of three states:
//
//   it has that revision    it evaluates exactly the webhook's policies
//   it is past it           it evaluates all validations, and the mutations that the path names
//   it does not know it     it catches up first, which leads to one of the above
//
// So whatever the configuration's policies and the replica's both deny is denied. Immutable.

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
  // An evaluation could not be interrupted in time: until then, its requests skip the event loops.
  mutable std::atomic<std::chrono::steady_clock::time_point> blocking_until;
  absl::flat_hash_set<const policy::PolicyInfo*> policies;
  bool enforces = false;  // one of them does
};

struct PolicyTraits {
  bool enforces = false;    // it can deny or change a request
  bool uses_roles = false;  // of the requester
  policy::kyverno::SelfService self_service;
};

// Namespaced and Audit policies must not delay the others (workers.h). `traits` may be null.
inline bool IsLowPriority(const policy::PolicyInfo& policy, const PolicyTraits* traits) {
  return !policy.ns.empty() || traits == nullptr || !traits->enforces;
}

class Routing {
 public:
  // For the policies that `builder` has built. Without `target` there are no webhooks.
  // Among builders with the same KnownDocuments, `settings_state` must change whenever `target` or
  // `filter` does.
  Routing(world::Builder& builder, const std::shared_ptr<const engine::Snapshot>& snapshot,
          const std::optional<webhooks::WebhookTarget>& target, input::Diagnostics& notes,
          std::vector<webhooks::PolicyNeed> recordings = {},
          const webhooks::RequestFilter& filter = {}, std::uint64_t settings_state = 0);
  Routing(const Routing&) = delete;
  Routing& operator=(const Routing&) = delete;

  // As JSON, at most one of each kind.
  const std::vector<std::string>& configurations() const { return configurations_; }
  // By revision.
  const std::map<std::string, RoutedHook, std::less<>>& hooks() const { return hooks_; }
  // By ClusterObject::place.
  const std::map<std::string, controllers::NativeForm>& native() const { return native_; }
  // Why no request reaches the policy at that place; empty if one can.
  std::string WhyUnreachable(const std::string& place) const {
    const auto found = unreachable_.find(place);
    return found == unreachable_.end() ? std::string() : found->second;
  }
  // Null without webhooks.
  const webhooks::WebhookTarget* target() const { return target_ ? &*target_ : nullptr; }
  // Plans the webhooks of only some of the policies. Null without webhooks.
  const std::shared_ptr<const controllers::PartialPlanner>& planner() const { return planner_; }
  // Null: the policy does nothing at admission.
  const PolicyTraits* Find(const policy::PolicyInfo& policy) const {
    const auto found = traits_.find(&policy);
    return found == traits_.end() ? nullptr : &found->second;
  }
  // The webhook whose revision the path names, or null.
  const RoutedHook* HookOf(const webhooks::Endpoint& endpoint) const;
  // Whether a webhook records requests for the policy.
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

// The policies that one call evaluates. It borrows its arguments.
class RoutedPolicies {
 public:
  RoutedPolicies(const Routing& routing, const webhooks::Endpoint& endpoint,
                 const match::AdmissionRequest& request);
  bool Includes(const policy::PolicyInfo& policy) const;
  // Whether this call must decide for a policy that it cannot convert the object for. An outdated
  // webhook and that for second runs leave it to the policy's own.
  bool NeedsConversion() const;

 private:
  const Routing& routing_;
  const webhooks::Endpoint& endpoint_;
  const RoutedHook* hook_;
  std::string_view namespace_;  // of the object; empty for a Namespace
  webhooks::Protections::Request protected_;
};

// The revisions that this replica is known to have reached. Thread-safe.
class ReachedRevisions {
 public:
  void Add(std::string_view revision) {
    constexpr std::size_t kMax = 4096;  // one that is forgotten costs a catch-up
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
