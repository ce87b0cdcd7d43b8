#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_PRODUCED_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_PRODUCED_H_

// The objects that Kyverno's policies make or change beside the object of a request: how the result
// of a policy names them (docs/spec/kyverno-cel-policies.md 2.11), and who writes them.

#include <span>
#include <string_view>

#include "doc/value.h"
#include "match/request.h"
#include "policy/common/verdict.h"

namespace portcullis::policy::kyverno {

inline constexpr std::string_view kGeneratedProperty = "generated-resources";
inline constexpr std::string_view kPatchedProperty = "patched-target";

// "apps/v1, Kind=Deployment Name=web Namespace=default".
std::string_view DescribeObject(const doc::Value& object, base::Arena& arena);

// Adds a property of that name that lists the objects, if there are any.
void TellProduced(std::string_view property, std::span<const doc::Value> objects, TextPairs& out);

// Whether the request comes from Kyverno's own controller, which writes what policies make. By
// default such requests trigger no further policies (`evaluation.skipBackgroundRequests`).
bool ByBackgroundController(const match::AdmissionRequest& request);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_PRODUCED_H_
