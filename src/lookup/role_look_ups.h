#ifndef PORTCULLIS_LOOKUP_ROLE_LOOK_UPS_H_
#define PORTCULLIS_LOOKUP_ROLE_LOOK_UPS_H_

// Kyverno's users ship a policy with a ClusterRole that is labelled for Kyverno's admission
// controller. With --kyverno-compat, such a role allows lookups just as --look-up does. The
// functions have no side effects.

#include <vector>

#include "lookup/cache.h"
#include "lookup/look_ups.h"

namespace portcullis::lookup {

// Returns true if the ClusterRole is labelled for Kyverno's admission controller.
bool IsForKyvernoAdmission(const doc::Value& role);

// Returns the sorted resources that ClusterRoles for Kyverno's admission controller allow reading.
// Secrets, wildcards and subresources are left out, because a policy's messages can reveal what it
// reads.
std::vector<AllowedLookUp> LookUpsOfRoles(const CachedKind& cluster_roles);

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_ROLE_LOOK_UPS_H_
