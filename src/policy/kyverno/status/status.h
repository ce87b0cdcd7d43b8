#ifndef PORTCULLIS_POLICY_KYVERNO_STATUS_STATUS_H_
#define PORTCULLIS_POLICY_KYVERNO_STATUS_STATUS_H_

// Computes the `status` of a Kyverno policy, in the form that Kyverno's CRDs store and its clients
// wait for.
//
// The result survives a round trip through the API server, and does not change over time while the
// facts stay the same. So a controller needs to write it only when it differs (doc::DataEqual). It
// is the whole status: replace the stored one, because a merge would keep stale autogen entries.
//
// All functions are pure and thread-safe, and accept invalid policies.

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "model/cel_spec.h"

namespace portcullis::policy::kyverno {

// An API resource that a policy matches. Any part may be `*`.
struct ReportedResource {
  std::string group;
  std::string version;
  std::string resource;  // such as `pods` or `pods/ephemeralcontainers`

  auto operator<=>(const ReportedResource&) const = default;
};

inline constexpr std::string_view kReportingVerbs[] = {"get", "list", "watch"};

// The controllers' leader sets this condition to false while the policy has failed on some of its
// triggers. WantedStatus keeps the condition.
inline constexpr std::string_view kTriggersCondition = "TriggersSucceeded";

struct MissingPermission {
  std::string verb;
  ReportedResource resource;
  std::string reason = {};  // `status.reason` of the access review
};

struct StatusFacts {
  std::string error = {};                       // why the policy is not enforced; empty if it is
  std::vector<MissingPermission> missing = {};  // in any order
  std::int64_t now_seconds = 0;                 // since 1970
  bool generated = false;                       // true if a generated native policy enforces it
  // Why the native policy that this policy asks for was not generated.
  std::string not_generated = {};
  // Why no request can reach the policy. It is empty if a request can.
  std::string unreachable = {};
  std::string weakened = {};  // How the API server has weakened the policy's webhooks, if it has.
  // What the policy needs and the installation lacks, such as a permission.
  std::string unmet = {};
  // True if an access review is unanswered, so that `unmet` may be incomplete. A stored
  // RequirementsMet condition is then kept.
  bool may_lack_more = false;
  // A message that is set while the API server does not reach the webhook.
  std::string not_called = {};
};

// Returns true if the document is of a kind for which WantedStatus returns a status.
bool ReportsReadiness(const doc::Value& policy);

// Returns the resources that the `resourceRules` of match constraints name, sorted and without
// duplicates.
std::vector<ReportedResource> ResourcesOfRules(const model::Constraints& constraints);

// Returns the resources on which the condition RBACPermissionsGranted needs kReportingVerbs, sorted
// and without duplicates. The list is empty for policies that lack this condition or are not
// scanned in the background.
std::vector<ReportedResource> ReportedResources(const doc::Value& policy);

// Returns the status that the policy should have, as JSON text. `policy` is the stored object,
// including its current status. The result is empty for kinds without readiness: exceptions,
// cleanup and deleting policies, and native policies.
std::string WantedStatus(const doc::Value& policy, const StatusFacts& facts);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_STATUS_STATUS_H_
