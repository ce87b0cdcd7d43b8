#ifndef PORTCULLIS_ENGINE_LOAD_LIMITS_H_
#define PORTCULLIS_ENGINE_LOAD_LIMITS_H_

// The limits within which a server compiles a policy (docs/reference/server-guarantees.md,
// "Bounded"). One thread loads all policies, and tenants write the namespaced ones, so their limits
// are lower. They are lowest for a new or changed `spec`: a policy that is stored already must
// still load.

#include "engine/policy_set.h"
#include "policy/common/family.h"

namespace portcullis::engine {

// Fills in `out.loaded` and `out.report`. If a limit is exceeded, the report's first error says so,
// with the code kResourceLimit.
void LoadWithinLimits(policy::FamilyLoader& loader, const policy::SourceDocument& document,
                      SetDocument& out);

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_LOAD_LIMITS_H_
