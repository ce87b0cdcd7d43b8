#ifndef PORTCULLIS_ENGINE_LOAD_LIMITS_H_
#define PORTCULLIS_ENGINE_LOAD_LIMITS_H_

// Limits the resources that a server spends on compiling a policy
// (docs/reference/server-guarantees/limits.md). One thread loads all policies, and tenants
// write the namespaced ones, so those have lower limits. The lowest limits apply only to a new or
// changed `spec`, because a policy that is already stored must still load.

#include "engine/policy_set.h"
#include "policy/common/family.h"

namespace portcullis::engine {

// Loads the document into `out.loaded` and `out.report`. If a limit is exceeded, the report's first
// error says so, with the code kResourceLimit.
void LoadWithinLimits(policy::FamilyLoader& loader, const policy::SourceDocument& document,
                      SetDocument& out);

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_LOAD_LIMITS_H_
