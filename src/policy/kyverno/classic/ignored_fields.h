#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_IGNORED_FIELDS_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_IGNORED_FIELDS_H_

// Finds the fields that have no effect in the image extractors, nested attestors and JSON Patches
// of a policy. Our schema leaves these parts free, and stored policies with such fields must keep
// loading, so they are warnings. Pure.

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::policy::kyverno::classic {

// Each warning has a path, and may have a hint.
base::ErrorList FindIgnoredFields(const doc::Value& policy);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_IGNORED_FIELDS_H_
