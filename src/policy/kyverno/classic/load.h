#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_LOAD_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_LOAD_H_

// From the document of a ClusterPolicy or Policy to a compiled Policy, with the rules that autogen
// makes for Pod controllers (docs/classic.md).

#include <memory>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "policy/common/family.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/classic/policy.h"

namespace portcullis::policy::kyverno::classic {

// Reads a document whose fields were checked (fields.h) and which Kyverno accepts
// (validate_policy.h). `document` and `arena` must outlive the policy. What cannot be compiled is
// added to `errors`, or to `notes` if Kyverno would store the policy all the same.
std::unique_ptr<Policy> LoadPolicy(const doc::Value& document, base::Arena& arena,
                                   FieldErrors& errors,
                                   std::vector<LoadReport::Note>* notes = nullptr);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_LOAD_H_
