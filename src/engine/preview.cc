#include "engine/preview.h"

#include <span>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "policy/common/family.h"
#include "policy/common/kinds.h"

namespace portcullis::engine {

bool IsExported(const doc::Value& manifest) {
  return !doc::MapAt(manifest, "metadata").StringAt("uid").empty();
}

doc::Value WithWrittenState(doc::Value created, const doc::Value& manifest, base::Arena& arena) {
  if (!created.is_map()) return created;
  for (const char* name : {"creationTimestamp", "deletionTimestamp"}) {
    if (const doc::Value time = doc::FieldAt(manifest, {"metadata", name}); time.is_string())
      created = doc::SetAt(arena, created, doc::Path{"metadata", name}, time).value_or(created);
  }
  const doc::Value status = doc::MapAt(manifest, "status");
  return status.size() == 0 ? created : doc::WithEntry(arena, created, "status", status);
}

void WithdrawSparedChanges(const match::AdmissionRequest& request, std::size_t first_row,
                           policy::Verdict& verdict) {
  // Every installation excludes these two namespaces.
  const bool is_excluded = request.ns == "kube-system" || request.ns == "kube-node-lease";
  const bool is_terminating =
      !doc::MapAt(request.object, "metadata").StringAt("deletionTimestamp").empty();
  const auto is_spared_by = [&](const policy::PolicyInfo* info) {
    return is_excluded || (is_terminating && info->type->verb == policy::Verb::kDelete);
  };
  std::erase_if(verdict.produced, [&](const policy::ProducedObject& produced) {
    return is_spared_by(produced.policy);
  });
  for (policy::ResultRow& row : std::span(verdict.rows).subspan(first_row)) {
    if (row.outcome != policy::Outcome::kPass || !is_spared_by(row.policy)) continue;
    row.outcome = policy::Outcome::kSkip;
    row.message = is_excluded ? "the controllers do not act on objects in this namespace"
                              : "the object is already being deleted";
    row.properties = {};
  }
}

}  // namespace portcullis::engine
