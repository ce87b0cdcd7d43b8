#ifndef PORTCULLIS_MISTAKES_REPLACED_VALUES_H_
#define PORTCULLIS_MISTAKES_REPLACED_VALUES_H_

// Finds out when a synchronized generate rule would replace a password, or the user in a binding,
// although its author may not expect that (docs/controllers.md, "Claims and passwords"). The
// warnings have a field path and a hint, but no source location. The functions are pure.

#include <optional>
#include <vector>

#include "analysis/analysis.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::mistakes {

// Returns a warning for each synchronized rule that matches UPDATE, and generates a random value or
// the name of the requesting user.
std::vector<base::Error> FindValuesReplacedByUpdates(const doc::Value& policy);

// Returns a warning if the rule reads the requesting user, and matches more than CREATE. Without
// --client-ca, any client that reaches the webhook can impersonate that user. Call it only for a
// rule that can generate RBAC objects.
std::optional<base::Error> FindClaimableRequester(const analysis::Rule& rule);

// Returns warnings that say which random values stay, and which can be replaced, when `before` is
// edited into `after`. It returns none if the two are different policies.
std::vector<base::Error> FindValuesReplacedByEdit(const doc::Value& before,
                                                  const doc::Value& after);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_REPLACED_VALUES_H_
