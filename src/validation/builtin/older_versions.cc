// Removes the fields that an older Kubernetes version lacks, and holds the rules that only older
// versions have. Rules that only newer versions have are in the other files, each with its own
// version check.

#include "validation/builtin/older_versions.h"

#include <algorithm>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

void OlderPod(const Node& spec) {
  if (schema::TargetKubernetes() == schema::kNewestKubernetes) return;
  if (const Node policy = spec["securityContext"]["seLinuxChangePolicy"];
      policy == "MountOption" && schema::TargetLacks("SELinuxMount"))
    policy.NotSupported("Recursive");
  if (schema::TargetKubernetes() < 34) {
    for (const Node& container : spec["containers"].Each())
      ForbidFields(container, "restartPolicy", "may not be set for non-init containers");
    for (const Node& container : spec["initContainers"].Each()) {
      const Node policy = container["restartPolicy"];
      if (policy && policy != "Always") policy.NotSupported("Always");
    }
  }
  if (!schema::TargetLacks("PodLifecycleSleepActionAllowZero")) return;
  ForEachContainer(spec, [](const Node& container) {
    for (const std::string_view hook : {"postStart", "preStop"}) {
      const Node seconds = container["lifecycle"][hook]["sleep"]["seconds"];
      if (seconds && seconds.Int() == 0) seconds.Unnamed().Invalid("must be greater than 0");
    }
  });
}

void OlderService(const Node& spec) {
  const Node distribution = spec["trafficDistribution"];
  if (distribution && distribution != "PreferClose" &&
      schema::TargetLacks("PreferSameTrafficDistribution"))
    distribution.NotSupported("PreferClose");
  if (schema::TargetKubernetes() >= 33 || spec["type"] != "LoadBalancer") return;
  for (const Node& port : spec["ports"].Each()) {
    if (port["port"].Int() == 10'250)
      port["port"].Unnamed().Invalid(
          "may not expose port 10250 externally since it is used by kubelet");
  }
}

constexpr Rule kOlderVersionRows[] = {{"PodSpec", OlderPod}, {"ServiceSpec", OlderService}};

}  // namespace

constinit const RuleTable kOlderVersionRules{"core.v1", kOlderVersionRows};

void ForEachNewerField(const Node& node, const schema::Schema& schema,
                       absl::FunctionRef<void(const Node&, const schema::FieldHistory&)> visit) {
  if (schema.kind == schema::NodeKind::kList && node.value().is_list()) {
    for (const Node& item : node.Each()) ForEachNewerField(item, *schema.element, visit);
  }
  if (schema.kind != schema::NodeKind::kObject || !node.value().is_map()) return;
  const auto rows = schema::HistoryOf(schema);
  for (const doc::MapEntry& entry : node.value().as_map()) {
    const std::string_view name = entry.key.as_string();
    const schema::Field* field = schema.FindField(name);
    if (field == nullptr) continue;
    const auto row = std::ranges::find(rows, name, &schema::FieldHistory::field);
    if (row != rows.end() && schema::TargetKubernetes() < row->kept_since) {
      visit(node.Field(name, entry.value), *row);
      // Skip the children of an unknown field. A field that is only dropped is decoded first, so
      // its children must still be checked for unknown fields.
      if (schema::TargetKubernetes() < row->known_since) continue;
    }
    if (entry.value.is_map() || entry.value.is_list())
      ForEachNewerField(node.Field(name, entry.value), *field->schema, visit);
  }
}

doc::Value WithoutNewerFields(const Node& object, const schema::Schema& schema) {
  doc::Value out = object.value();
  if (schema::TargetKubernetes() == schema::kNewestKubernetes) return out;
  ForEachNewerField(object, schema, [&](const Node& field, const schema::FieldHistory& row) {
    base::Arena& arena = object.context().arena;
    doc::Path path = field.SourcePath();
    out = doc::RemoveAt(arena, out, path).value_or(out);
    if (row.type != "io.k8s.api.core.v1.Volume") return;
    // The API server drops the whole volume and its mounts, so a volume left without a source is
    // not an error. Give it an emptyDir so that it passes validation.
    path.pop_back();
    if (doc::ValueAt(out, path).size() > 1) return;
    path.emplace_back("emptyDir");
    out = doc::SetAt(arena, out, path, doc::Value::EmptyMap()).value_or(out);
  });
  return out;
}

}  // namespace portcullis::validation
