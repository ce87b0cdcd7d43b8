#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_CONTROLLER_REQUESTS_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_CONTROLLER_REQUESTS_H_

// How both Kyverno families keep out of the way of Kubernetes' controllers (autogen/skips.h).
// Used by the thread of the request.

#include "autogen/skips.h"
#include "policy/common/context.h"
#include "policy/common/family.h"

namespace portcullis::policy::kyverno {

// Whether a generated rule of the policy that matches the request skips it. Tells the observer of
// the request why. `rule.sees_every_pod` is worked out here.
bool SkipsGeneratedRule(autogen::GeneratedRule rule, const PolicyInfo& policy,
                        RequestContext& context);

// The object after mutations, with the spec of `before` if the request only releases a Pod.
doc::Value WithoutBlockingChange(const doc::Value& before, const RequestContext& context);

// Whether the request, whose object was `before`, changes nothing of a Pod but finalizers or
// owners. A mutation that fails does not deny it.
bool OnlyReleasesPod(const doc::Value& before, const RequestContext& context);

// Whether a report only asks if a policy still matches a stored object.
inline bool IsScopeCheck(const RequestContext& context) {
  return context.purpose == Purpose::kReport && context.reconciling != nullptr &&
         context.reconciling->match_only;
}

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_CONTROLLER_REQUESTS_H_
