#ifndef PORTCULLIS_WORLD_HINTS_ERROR_HINTS_H_
#define PORTCULLIS_WORLD_HINTS_ERROR_HINTS_H_

// Gives hints for errors that occur while policies are evaluated. It has no side effects.

#include <string>

#include "policy/common/verdict.h"
#include "schema/schema.h"
#include "world/policy_sources.h"

namespace portcullis::world {

// Returns a hint that tells the policy's author how to fix the error in `row`, or an empty string
// if there is nothing to add to the message. `kind` is the object's kind, or null if it is unknown.
std::string HintForError(const policy::ResultRow& row, const schema::Kind* kind,
                         const PolicySources& sources);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_HINTS_ERROR_HINTS_H_
