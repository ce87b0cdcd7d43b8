#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_IGNORED_FIELDS_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_IGNORED_FIELDS_H_

// Finds the fields that have no effect in the image extractors, nested attestors and JSON Patches
// of a policy. They are only warnings, because our schema allows any field in these parts, and
// stored policies must keep loading. The function is pure.

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::policy::kyverno::classic {

// Returns a warning for each ignored field, with its path and sometimes a hint.
base::ErrorList FindIgnoredFields(const doc::Value& policy);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_IGNORED_FIELDS_H_
