#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_VALIDATE_POLICY_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_VALIDATE_POLICY_H_

// Whether Kyverno accepts an object of kyverno.io, with the texts of its webhook
// (docs/spec/kyverno-classic.md 12, 13, 17).
//
//   FieldErrors errors;
//   ValidatePolicy(document, {}, arena, errors, warnings);
//   if (!errors.empty()) report.refusal = RefusalOf(errors, arena);
//
// An error has Kyverno's text, and beside it the path in the document where it stands. Pure
// functions, thread-safe.

#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "policy/common/field_errors.h"
#include "policy/common/verdict.h"
#include "schema/schema.h"

namespace portcullis::policy::kyverno::classic {

// What is known beside the document.
struct Surroundings {
  const schema::TypeTable* kinds = nullptr;  // that are known; null: those of Kubernetes
  // Those are all: the document was sent to a cluster.
  bool in_cluster = false;
  // The object that an update replaces; null for a new one.
  doc::Value replaced;
};

// Adds why a ClusterPolicy or Policy is refused to `errors`, in Kyverno's order up to the first
// step that finds something, and what the author should know to `warnings`. The types of its fields
// were checked before (fields.h).
void ValidatePolicy(const doc::Value& document, const Surroundings& surroundings,
                    base::Arena& arena, FieldErrors& errors, std::vector<std::string>& warnings);

// Adds the errors that reject a policy only when it is created or its spec changes. A stored policy
// with one of them must still load, or it would deny every request under `failurePolicy: Fail`.
void ValidateNewSpec(const doc::Value& document, const doc::Value& replaced, FieldErrors& errors);

// As ValidatePolicy, for a PolicyException, a CleanupPolicy or a ClusterCleanupPolicy.
void ValidateException(const doc::Value& document, const Surroundings& surroundings,
                       FieldErrors& errors);
void ValidateCleanup(const doc::Value& document, const Surroundings& surroundings,
                     FieldErrors& errors);

// The same for a GlobalContextEntry. That it has one source is in the schema of the kind already.
void ValidateGlobalEntry(const doc::Value& document, FieldErrors& errors);

// Adds the warning that Kyverno has deprecated the document's kind. Portcullis keeps these kinds,
// so only `test --warnings-as-errors` asks for it.
void AddDeprecatedKind(const doc::Value& document, std::vector<std::string>& warnings);
// Adds the warnings about actions in lower case that Kyverno gives for each write, accepted or not.
void AddDeprecatedActions(const doc::Value& document, std::vector<std::string>& warnings);

// What Kyverno's webhook answers to an object with these errors. Requires some.
Status RefusalOf(const FieldErrors& errors, base::Arena& arena);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_VALIDATE_POLICY_H_
