#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_FACTS_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_FACTS_H_

// Works out what the rules of a kyverno.io policy read, and what the controllers need to know about
// them. All functions are pure.

#include <string>

#include "base/arena.h"
#include "doc/value.h"
#include "policy/common/facts.h"
#include "policy/common/reads.h"

namespace portcullis::policy::kyverno::classic {

// Returns what a rule, or the spec of an exception, reads through its `{{ }}` variables, its
// JMESPath expressions, and the users that it matches or excludes. CEL expressions are not
// included, because the code that compiles them reports their reads.
Reads ReadsOfRule(const doc::Value& rule);

// Returns true if `rule` is a generate or mutate-existing rule that reads the requester. FactsOf
// gives the same answer, but it analyses all rules of the policy.
bool FollowUpReadsRequester(const doc::Value& document, const doc::Value& rule);

// Returns the first JMESPath syntax error in the variables of `part`, or an empty string if there
// is none. `part` holds conditions or a `context` entry. ReadsOfRule may count an invalid variable
// as reading the whole request.
std::string SyntaxErrorIn(const doc::Value& part);

// Returns the facts about a policy. The document need not be valid, so that the rules of a rejected
// policy version are known too.
PolicyFacts FactsOf(const doc::Value& document, base::Arena& arena);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_FACTS_H_
