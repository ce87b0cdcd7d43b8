#ifndef PORTCULLIS_WEBHOOKS_RECOVERY_H_
#define PORTCULLIS_WEBHOOKS_RECOVERY_H_

// The requests that bring new nodes into service. The server cannot start without them, so they
// never go to a webhook that fails closed. Pure functions.

#include <set>
#include <span>
#include <string>
#include <string_view>

#include "match/request.h"

namespace portcullis::webhooks {

// Whether the rules match Nodes, CSINodes or certificate requests.
bool ReachesNodes(std::span<const match::Rule> rules);
// Whether a wildcard among them does.
bool ReachesNodesByWildcard(std::span<const match::Rule> rules);

// Whether a kubelet has sent the request, and the same as a match condition.
bool IsByNode(const match::AdmissionRequest& request);
inline constexpr std::string_view kByNodeCondition =
    "request.userInfo.groups.exists(g, g in ['system:nodes', 'system:bootstrappers'])";

// A match condition for the other requests of that kind: those of the control plane and of the
// service accounts in `system_namespaces` for cluster-scoped objects, and those of any service
// account for a Node that has a taint. No mutation changes its result.
std::string NodeSetupCondition(const std::set<std::string>& system_namespaces);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_RECOVERY_H_
