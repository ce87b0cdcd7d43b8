#ifndef PORTCULLIS_WORLD_UNTRUSTED_EXCEPTIONS_H_
#define PORTCULLIS_WORLD_UNTRUSTED_EXCEPTIONS_H_

// Says what an exception outside the trusted namespaces does to DeletingPolicies
// (docs/reference/evaluation/exceptions.md, "Which exceptions are trusted"). Its author may rely on
// it to keep an object, and a deletion cannot be undone. So it stops the policies that it names,
// although none of its expressions is evaluated. Once any exception is read, it does so only in its
// own namespace, so that one tenant cannot halt the cleanup of the others. The functions keep no
// state.

#include <optional>
#include <string_view>

#include "base/error.h"
#include "doc/value.h"
#include "engine/policy_set.h"
#include "input/document.h"
#include "policy/kyverno/cel/near_misses.h"
#include "world/policy_sources.h"

namespace portcullis::world {

using policy::kyverno::PolicyNames;

// Adds a stand-in for `exception`, which may be of either API group, to `builder`. The stand-in has
// only the name and the expiry of the exception, and refers to the DeletingPolicies among
// `policies` that it stops. It has no expressions, so it is safe to load whoever wrote them.
// Returns false, and adds nothing, if the exception stops none of those policies.
bool AddStandIn(const doc::Value& exception, const PolicyNames& policies,
                const ExceptionSettings& settings, policy::LoadMode mode,
                engine::PolicySetBuilder& builder);

// Returns what the untrusted exception does, as the predicate of a sentence: "stops the
// DeletingPolicy that it names, for every object". The result is empty if it stops nothing. A
// reference with the kind DeletingPolicy counts even if that policy is not among `policies` yet.
std::string_view EffectOfUntrusted(const doc::Value& exception, const PolicyNames& policies,
                                   const ExceptionSettings& settings);

// Returns the warning of a command about an untrusted exception. There is none for a self-service
// exception that stops nothing.
std::optional<base::Error> WarningOfUntrusted(const input::Document& exception,
                                              const PolicyNames& policies,
                                              const ExceptionSettings& settings);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_UNTRUSTED_EXCEPTIONS_H_
