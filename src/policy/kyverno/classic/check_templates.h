#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_CHECK_TEMPLATES_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_CHECK_TEMPLATES_H_

// Validates the annotation `portcullis/templates` (model/template_entries.h). The function is pure.

#include "doc/value.h"
#include "policy/common/field_errors.h"

namespace portcullis::policy::kyverno::classic {

// Adds an error unless every context entry that the annotation names reads one fixed ConfigMap, in
// a rule that validates or mutates a request. Evaluation relies on this check, and only compares
// the entries' names.
void CheckTemplateEntries(const doc::Value& document, FieldErrors& errors);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_CHECK_TEMPLATES_H_
