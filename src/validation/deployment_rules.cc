// Finds reasons why a cluster rejects an object that passes the API server's validation: duplicate
// list keys under server-side apply, Pod Security admission, and Pod fields that must come from a
// PriorityClass or RuntimeClass.

#include "validation/deployment_rules.h"

#include <algorithm>
#include <string>
#include <utility>

#include "patch/merge_parts.h"
#include "schema/kubernetes_version.h"

namespace portcullis::validation {
namespace {

std::string_view PodSecurityLabel(const doc::Value& namespace_object, std::string_view name) {
  const doc::Value* labels = doc::LookupKeys(namespace_object, {"metadata", "labels"});
  return labels == nullptr ? "" : labels->StringAt(Cat("pod-security.kubernetes.io/", name));
}

// Returns a Pod itself, or the Pod template of a workload. For other kinds it returns an absent
// node.
Node PodOf(const Node& object) {
  const std::string_view kind = object["kind"].Text();
  if (kind == "Pod") return object;
  if (kind == "CronJob") return object["spec"]["jobTemplate"]["spec"]["template"];
  const bool is_workload =
      IsOneOf(kind, "Deployment StatefulSet DaemonSet ReplicaSet ReplicationController Job");
  return is_workload ? object["spec"]["template"] : object.With(doc::Value());
}

}  // namespace

void CheckListKeys(const Node& manifest, const schema::Schema& schema) {
  if (manifest.value().is_map()) {
    for (const doc::MapEntry& entry : manifest.value().as_map()) {
      const std::string_view name = entry.key.as_string();
      const schema::Field* field = schema.FindField(name);
      if (field != nullptr && (entry.value.is_map() || entry.value.is_list()))
        CheckListKeys(manifest.Field(name, entry.value), *field->schema);
    }
  }
  if (!manifest.value().is_list() || schema.kind != schema::NodeKind::kList) return;
  const patch::Atom list = patch::Resolve(patch::TypeRef::Of(&schema));
  patch::KeyIndex seen;
  for (const Node& item : manifest.Each()) {
    CheckListKeys(item, *schema.element);
    patch::ItemKey key;
    std::string why;  // `why` is ignored, because an item without its key is invalid anyway.
    if (list.list == patch::ListRelation::kAtomic ||
        !patch::KeyOfItem(list, item.value(), key, why, manifest.context().arena))
      continue;
    if (!seen.Add(key))
      item.Report(Reason::kDuplicate, {},
                  "server-side apply rejects duplicate entries for key " + key.ToString());
  }
}

std::optional<podsecurity::Level> EnforcedLevel(const doc::Value& namespace_object) {
  return podsecurity::ParseLevel(PodSecurityLabel(namespace_object, "enforce"));
}

void CheckPodSecurity(const Node& object, const doc::Value& namespace_object) {
  const auto level = EnforcedLevel(namespace_object);
  const Node pod = PodOf(object);
  const std::string_view version = PodSecurityLabel(namespace_object, "enforce-version");
  if (!level || !pod.value().is_map()) return;
  const podsecurity::Question question{
      .level = *level,
      .version = std::min(podsecurity::ParseVersion(version).value_or(podsecurity::kLatest),
                          schema::TargetKubernetes()),
      .dialect = podsecurity::Dialect::kStandard};
  const auto violations = podsecurity::Check(pod.value(), question, object.context().arena);
  // The check fails only if a field has the wrong type, which is reported elsewhere.
  if (!violations.ok()) return;
  for (const podsecurity::Violation& violation : *violations) {
    const std::string_view path = violation.errors.empty() ? "spec" : violation.errors.front().path;
    const std::string message = Cat(
        "Forbidden: violates PodSecurity \"", PodSecurityLabel(namespace_object, "enforce"), ":",
        version.empty() ? "latest" : version, "\": ", podsecurity::Summary({&violation, 1}));
    pod.Adopt(FieldError{Reason::kForbidden, path, message, path});
  }
}

void CheckClassFields(const Node& manifest) {
  if (manifest["kind"] != "Pod") return;
  const Node spec = manifest["spec"];
  if (!spec["overhead"].IsEmpty() && spec["runtimeClassName"].IsEmpty())
    spec["overhead"].Forbidden(
        "Pod Overhead set without corresponding RuntimeClass defined Overhead");
  if (!spec["priorityClassName"].IsEmpty()) return;
  constexpr std::string_view kFromClass =
      "must equal that of the default PriorityClass; set priorityClassName instead";
  if (spec["priority"].Int() != 0) spec["priority"].Forbidden(kFromClass);
  if (spec["preemptionPolicy"] == "Never") spec["preemptionPolicy"].Forbidden(kFromClass);
}

}  // namespace portcullis::validation
