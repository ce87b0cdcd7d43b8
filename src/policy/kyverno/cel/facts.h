#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_FACTS_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_FACTS_H_

// What the controllers need to know about a policy of policies.kyverno.io. Pure functions.

#include "doc/value.h"
#include "policy/common/facts.h"
#include "policy/common/reads.h"

namespace portcullis::policy::kyverno {

// `reads`: what the compiled expressions of the policy read. The document need not be valid, so
// that the rules of a rejected version are known too.
PolicyFacts FactsOf(const doc::Value& document, const Reads& reads);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_FACTS_H_
