#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_FAMILY_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_FAMILY_H_

// The family "kyverno-cel": the policies of policies.kyverno.io, cluster-wide and namespaced, and
// the PolicyExceptions that refer to them, in all served versions. Each kind is a KindLoader
// (kind.h); a new one is added where the loader is made.

#include <memory>
#include <string_view>

#include "policy/common/family.h"
#include "policy/kyverno/common/cross_references.h"

namespace portcullis::policy::kyverno {

std::unique_ptr<FamilyLoader> NewLoader();
// For a set that also has classic policies, whose loader gets the same `shared`.
std::unique_ptr<FamilyLoader> NewLoader(std::shared_ptr<CrossReferences> shared);

// Returns true if a CEL policy of the kind `actual` treats an exception as invalid that has the
// policy's name under the kind `named`. It is for references whose own policy does not exist.
//
// A deletion cannot be undone, so every kind counts for a policy that deletes. For other policies,
// only a misspelt kind or the namespaced variant counts. Otherwise the leftover exception of a
// removed policy would switch off a namesake, such as one that generates a default-deny rule.
bool IsStoppedByWrongKind(const PolicyKind& actual, std::string_view named);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_FAMILY_H_
