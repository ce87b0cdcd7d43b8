#ifndef PORTCULLIS_SERVER_IGNORED_FAILURES_H_
#define PORTCULLIS_SERVER_IGNORED_FAILURES_H_

// Rewrites the failurePolicy of a Kyverno policy for `serve --ignore-failures`, and restores it for
// the policy's generated native policy, which has no outage of the server to survive. The functions
// are pure. `policy` must have a map as its `spec`.

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::server {

// Returns the policy with the failurePolicy Ignore.
doc::Value WithIgnoredFailures(const doc::Value& policy, base::Arena& arena);
// Undoes WithIgnoredFailures. It returns any other policy unchanged.
doc::Value WithStoredFailurePolicy(const doc::Value& policy, base::Arena& arena);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_IGNORED_FAILURES_H_
