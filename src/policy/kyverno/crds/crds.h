#ifndef PORTCULLIS_POLICY_KYVERNO_CRDS_CRDS_H_
#define PORTCULLIS_POLICY_KYVERNO_CRDS_CRDS_H_

// Generates the CRDs for the kinds of kyverno.io and policies.kyverno.io from the field tables that
// the loaders use. Names, versions, storage versions and defaults are those of Kyverno 1.19, so
// either set of CRDs can replace the other without migrating stored objects.
//
// Every object in the schemas preserves unknown fields. If the API server pruned a misspelt
// `exlude`, the policy's meaning would silently change. A preserved field reaches the policy
// webhook, which denies it.
//
// The function is pure and thread-safe.

#include <vector>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::policy::kyverno {

// Returns the CRDs, which live in `arena`.
std::vector<doc::Value> PolicyCrds(base::Arena& arena);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CRDS_CRDS_H_
