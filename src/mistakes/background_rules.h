#ifndef PORTCULLIS_MISTAKES_BACKGROUND_RULES_H_
#define PORTCULLIS_MISTAKES_BACKGROUND_RULES_H_

// Finds out when a rule would replace a password, or act for another user than its author expects
// (docs/controllers.md, "Claims and passwords", and docs/callers.md). The warnings have a path and
// a hint, but no file or line. The functions are pure.

#include <optional>
#include <vector>

#include "analysis/analysis.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::mistakes {

// Returns a warning if the rule is synchronized, generates a random value or the requester, and
// also matches UPDATE.
std::optional<base::Error> FindValueReplacedByUpdates(const analysis::Rule& rule);
// Returns the warnings of FindValueReplacedByUpdates for all rules of a policy.
std::vector<base::Error> FindValuesReplacedByUpdates(const doc::Value& policy);

// Returns the warnings for a generate or mutate-existing rule that reads the requester, on a server
// without --client-ca. A stranger can then pass for the sender of an update or deletion, and under
// the failure policy Ignore a real request can be lost. `ignores_failures` is the server's flag
// --ignore-failures.
std::vector<base::Error> FindRequesterRisks(const analysis::Rule& rule, bool can_generate_rbac,
                                            bool ignores_failures);

// Returns warnings that say which random values stay, and which can be replaced, when `before` is
// edited into `after`. It returns none if the two are different policies.
std::vector<base::Error> FindValuesReplacedByEdit(const doc::Value& before,
                                                  const doc::Value& after);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_BACKGROUND_RULES_H_
