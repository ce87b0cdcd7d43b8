#ifndef PORTCULLIS_SERVER_WRONG_KINDS_H_
#define PORTCULLIS_SERVER_WRONG_KINDS_H_

// Builds the admission warnings about an exception whose `policyRefs` have a policy's name under
// another kind (docs/reference/evaluation/exceptions.md). The functions have no side effects.

#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "policy/common/family.h"
#include "policy/kyverno/cel/near_misses.h"
#include "server/generation.h"
#include "world/policy_sources.h"

namespace portcullis::server {

// Returns the loaded policies. If `tenant` is not empty, those of other namespaces are left out.
policy::kyverno::PolicyNames LoadedNames(std::string_view tenant, const Generation& generation);

// Returns a warning for each loaded policy that this exception names only under another kind.
std::vector<std::string> WrongKindsInException(const doc::Value& exception,
                                               policy::ExceptionUse use,
                                               const Generation& generation);

// If `policy` is a DeletingPolicy or its namespaced variant, returns a warning for each stored
// exception that will stop it by naming it under another kind.
std::vector<std::string> ExceptionsWithWrongKind(const doc::Value& policy,
                                                 const world::ExceptionSettings& settings,
                                                 const Generation& generation);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_WRONG_KINDS_H_
