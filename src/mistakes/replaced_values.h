#ifndef PORTCULLIS_MISTAKES_REPLACED_VALUES_H_
#define PORTCULLIS_MISTAKES_REPLACED_VALUES_H_

// Finds out when a synchronized generate rule would replace a password, or the user in a binding,
// although its author may not expect that (docs/controllers.md, "Claims and
// passwords"). The warnings have a path and a hint, but no place. Pure.

#include <optional>
#include <vector>

#include "analysis/analysis.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::mistakes {

// A warning for each rule that generates a random value or the requester and also matches UPDATE.
std::vector<base::Error> FindValuesReplacedByUpdates(const doc::Value& policy);

// A warning if the rule reads the requester of more than a CREATE. Without --client-ca, a stranger
// can pass for that user. Call it only for a rule that can generate RBAC objects.
std::optional<base::Error> FindClaimableRequester(const analysis::Rule& rule);

// Warnings that say which random values stay, and which can be replaced, when `before` is edited
// into `after`. There is none if they are different policies.
std::vector<base::Error> FindValuesReplacedByEdit(const doc::Value& before,
                                                  const doc::Value& after);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_REPLACED_VALUES_H_
