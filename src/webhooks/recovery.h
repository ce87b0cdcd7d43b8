#ifndef PORTCULLIS_WEBHOOKS_RECOVERY_H_
#define PORTCULLIS_WEBHOOKS_RECOVERY_H_

// Recognises the requests that bring new nodes into service. The server cannot start without them,
// so they never go to a webhook that fails closed. All functions are pure.

#include <set>
#include <span>
#include <string>
#include <string_view>

#include "match/request.h"

namespace portcullis::webhooks {

// Returns true if the rules match Nodes, CSINodes or CertificateSigningRequests.
bool ReachesNodes(std::span<const match::Rule> rules);
// Returns true if a wildcard in the rules matches Nodes, CSINodes or CertificateSigningRequests.
bool ReachesNodesByWildcard(std::span<const match::Rule> rules);

// IsByNode returns true if a kubelet has sent the request. kByNodeCondition is the same test as a
// match condition.
bool IsByNode(const match::AdmissionRequest& request);
inline constexpr std::string_view kByNodeCondition =
    "request.userInfo.groups.exists(g, g in ['system:nodes', 'system:bootstrappers'])";

// Returns a match condition for the node setup requests that kubelets do not send. It selects
// requests for cluster-scoped objects by the control plane or by service accounts in
// `system_namespaces`, and requests by any service account for a tainted Node. No mutation changes
// its result.
std::string NodeSetupCondition(const std::set<std::string>& system_namespaces);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_RECOVERY_H_
