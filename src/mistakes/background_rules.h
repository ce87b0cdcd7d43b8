#ifndef PORTCULLIS_MISTAKES_BACKGROUND_RULES_H_
#define PORTCULLIS_MISTAKES_BACKGROUND_RULES_H_

// Finds generate and mutate-existing rules that do something else than their author expects
// (docs/synchronize.md and docs/callers.md). The warnings have a path and a hint, but no file or
// line. The functions are pure.

#include <vector>

#include "analysis/analysis.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::mistakes {

// Returns a warning for each rule of the policy whose `synchronize` has no effect, because the rule
// puts the time into the name of an object.
std::vector<base::Error> FindTimesInNames(const doc::Value& policy);

// The server's flags that change the failure policy of a rule.
struct FailureFlags {
  bool ignores_failures = false;  // --ignore-failures
  bool kyverno_compat = false;    // --kyverno-compat
};

// Returns the warnings for a generate or mutate-existing rule that reads the requester, on a server
// without --client-ca. A stranger can then pass for the sender of an update or deletion, and under
// the failure policy Ignore a real request can be lost.
std::vector<base::Error> FindRequesterRisks(const analysis::Rule& rule, bool can_generate_rbac,
                                            FailureFlags flags);

// Returns a warning for each rule whose existing objects keep random values, although `after`
// changes what the rule generates. It returns none if `before` is another policy.
std::vector<base::Error> FindValuesKeptByEdit(const doc::Value& before, const doc::Value& after);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_BACKGROUND_RULES_H_
