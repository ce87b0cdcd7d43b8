#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_FAMILY_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_FAMILY_H_

// The family "kyverno-cel": the policies of policies.kyverno.io, cluster-wide and namespaced, and
// the PolicyExceptions that refer to them, in all served versions. Each kind is a KindLoader
// (kind.h); a new one is added where the loader is made.

#include <memory>

#include "policy/common/family.h"
#include "policy/kyverno/common/cross_references.h"

namespace portcullis::policy::kyverno {

std::unique_ptr<FamilyLoader> NewLoader();
// For a set that also has classic policies, whose loader gets the same `shared`.
std::unique_ptr<FamilyLoader> NewLoader(std::shared_ptr<CrossReferences> shared);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_FAMILY_H_
