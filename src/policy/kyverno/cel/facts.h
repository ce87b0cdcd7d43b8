#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_FACTS_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_FACTS_H_

// Extracts what the controllers need to know about a policy of the group policies.kyverno.io. The
// function is pure.

#include "doc/value.h"
#include "policy/common/facts.h"
#include "policy/common/reads.h"

namespace portcullis::policy::kyverno {

// Returns the facts about a policy. `reads` says what its compiled expressions read. The document
// need not be valid, so that the rules of a rejected policy version are known too.
PolicyFacts FactsOf(const doc::Value& document, const Reads& reads);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_FACTS_H_
