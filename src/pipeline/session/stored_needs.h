#ifndef PORTCULLIS_PIPELINE_SESSION_STORED_NEEDS_H_
#define PORTCULLIS_PIPELINE_SESSION_STORED_NEEDS_H_

// Tells whether a scan can show that an exception is not needed. A scan evaluates each object as a
// creation without a user, so it knows nothing about deletions, `exec`, or who sends a request. The
// functions are pure.

#include "doc/value.h"
#include "policy/common/index_entry.h"

namespace portcullis::pipeline {

// Returns true if a policy or exception treats a stored object as it treats every request for that
// object.
bool DependsOnlyOnObjects(const doc::Value& document);

// Returns true if a policy that has `resourceRules` matches only requests that store an object.
bool MatchesOnlyStoredObjects(const policy::IndexEntry& entry);

// Returns true for an exception that exempts only some containers, images, values or controls.
bool ExemptsOnlyParts(const doc::Value& exception);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_STORED_NEEDS_H_
