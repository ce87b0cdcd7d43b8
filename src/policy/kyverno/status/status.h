#ifndef PORTCULLIS_POLICY_KYVERNO_STATUS_STATUS_H_
#define PORTCULLIS_POLICY_KYVERNO_STATUS_STATUS_H_

// The `status` of a Kyverno policy, in the form that Kyverno's CRDs store and its clients wait for.
//
// The result survives a round trip through the API server and does not depend on the time while
// the facts stay the same, so a controller can write it only when it differs (doc::DataEqual). It
// is the whole status: replace the stored one, because a merge would keep stale autogen entries.
//
// Pure functions, thread-safe. The policy may be invalid.

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"

namespace portcullis::policy::kyverno {

// A resource as a policy names it. Any part may be `*`.
struct ReportedResource {
  std::string group;
  std::string version;
  std::string resource;  // `pods` or `pods/ephemeralcontainers`

  auto operator<=>(const ReportedResource&) const = default;
};

inline constexpr std::string_view kReportingVerbs[] = {"get", "list", "watch"};

// The leader of the controllers adds this condition, as false, while triggers of the policy have
// failed. WantedStatus keeps it.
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
  bool generated = false;                       // a native policy enforces it
  std::string not_generated = {};               // why it lacks the native policy that it asks for
  std::string unreachable = {};                 // why no request reaches it; empty if one can
  std::string weakened = {};                    // how the API server has weakened its webhooks
  std::string unmet = {};                       // what the installation lacks for it
  // An access review has no answer, so `unmet` may be incomplete. A stored RequirementsMet stays.
  bool may_lack_more = false;
  std::string not_called = {};  // set while the API server does not reach the webhook
};

// Whether WantedStatus gives the document a status.
bool ReportsReadiness(const doc::Value& policy);

// What the `resourceRules` of match constraints name, sorted and distinct.
std::vector<ReportedResource> ResourcesOfRules(const doc::Value& constraints);

// The resources on which RBACPermissionsGranted needs kReportingVerbs, sorted and distinct. Empty
// for policies that lack this condition or are not scanned in the background.
std::vector<ReportedResource> ReportedResources(const doc::Value& policy);

// The status as JSON text. `policy` is the stored object, including its current status. Empty for
// kinds that have no readiness: exceptions, cleanup and deleting policies, native policies.
std::string WantedStatus(const doc::Value& policy, const StatusFacts& facts);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_STATUS_STATUS_H_
