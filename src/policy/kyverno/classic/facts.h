#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_FACTS_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_FACTS_H_

// What the rules of a kyverno.io policy read, and what the controllers need to know about them.
// Pure functions.

#include <string>

#include "base/arena.h"
#include "doc/value.h"
#include "policy/common/facts.h"
#include "policy/common/reads.h"

namespace portcullis::policy::kyverno::classic {

// Of a rule or of the spec of an exception: its `{{ }}` variables, its JMESPath expressions, and
// the users that it matches or excludes. CEL expressions are reported where they are compiled.
Reads ReadsOfRule(const doc::Value& rule);

// What the parser says about the first variable that it rejects in conditions or in a `context`
// entry; empty if there is none. ReadsOfRule may count such a variable as reading the whole
// request.
std::string SyntaxErrorIn(const doc::Value& part);

// The document need not be valid, so that the rules of a rejected version are known too.
PolicyFacts FactsOf(const doc::Value& document, base::Arena& arena);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_FACTS_H_
