#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_FAMILY_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_FAMILY_H_

// The family "kyverno-classic": ClusterPolicy, Policy, clean-up policies and the PolicyExceptions
// of kyverno.io, in all served versions (docs/classic.md).

#include <memory>

#include "policy/common/family.h"
#include "policy/kyverno/common/cross_references.h"

namespace portcullis::policy::kyverno::classic {

std::unique_ptr<FamilyLoader> NewLoader();
// For a set that also has CEL policies, whose loader gets the same `shared`.
std::unique_ptr<FamilyLoader> NewLoader(std::shared_ptr<CrossReferences> shared);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_FAMILY_H_
