#ifndef PORTCULLIS_AUTOGEN_EXCLUDED_NAMES_H_
#define PORTCULLIS_AUTOGEN_EXCLUDED_NAMES_H_

// Decides what the `resourceNames` in the `excludeResourceRules` of a Kyverno CEL policy exclude
// (docs/reference/evaluation/requests.md). The name `api` excludes the object `api`. A controller's
// Pod has no name while it is mutated, so `api` also excludes a Pod whose `generateName` is `api-`
// or `api-<pod-template-hash>-`. The functions are pure.

#include <string>

#include "doc/value.h"
#include "match/request.h"

namespace portcullis::autogen {

// Returns true if `rule`, an item of `excludeResourceRules`, excludes the request.
bool Excludes(const match::Rule& rule, const match::AdmissionRequest& request);

// Returns a match condition that is false for the Pods that `matchConstraints` excludes by their
// `generateName`, which an API server does not read. Returns "" if there can be no such Pods.
std::string ExcludedPodsCondition(const doc::Value& constraints);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_EXCLUDED_NAMES_H_
