#ifndef PORTCULLIS_LOOKUP_ROLE_LOOK_UPS_H_
#define PORTCULLIS_LOOKUP_ROLE_LOOK_UPS_H_

// Kyverno's users ship a policy with a ClusterRole that is labelled for its admission controller.
// With --kyverno-compat, that role also stands in for --look-up. Pure functions.

#include <vector>

#include "lookup/cache.h"
#include "lookup/look_ups.h"

namespace portcullis::lookup {

// Whether the ClusterRole has such labels.
bool IsForKyvernoAdmission(const doc::Value& role);

// The resources that such roles name for reading, sorted. Secrets, wildcards and subresources are
// left out, because a policy's messages can reveal what it reads.
std::vector<AllowedLookUp> LookUpsOfRoles(const CachedKind& cluster_roles);

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_ROLE_LOOK_UPS_H_
