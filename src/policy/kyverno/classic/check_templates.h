#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_CHECK_TEMPLATES_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_CHECK_TEMPLATES_H_

// Checks the annotation `portcullis/templates` (model/template_entries.h). Pure.

#include "doc/value.h"
#include "policy/common/field_errors.h"

namespace portcullis::policy::kyverno::classic {

// Adds an error unless every entry with a listed name reads one fixed ConfigMap, in a rule that
// validates or mutates a request. The evaluation relies on that, and looks only at the names.
void CheckTemplateEntries(const doc::Value& document, FieldErrors& errors);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_CHECK_TEMPLATES_H_
