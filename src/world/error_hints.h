#ifndef PORTCULLIS_WORLD_ERROR_HINTS_H_
#define PORTCULLIS_WORLD_ERROR_HINTS_H_

// Hints for errors that come up while policies are evaluated. A pure function.

#include <string>

#include "policy/common/verdict.h"
#include "schema/schema.h"
#include "world/policy_sources.h"

namespace portcullis::world {

// What the author of the policy can do about `row`, which is an error. `kind` is that of the
// object, or null if it is unknown. Empty if nothing can be added to the message.
std::string HintForError(const policy::ResultRow& row, const schema::Kind* kind,
                         const PolicySources& sources);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_ERROR_HINTS_H_
