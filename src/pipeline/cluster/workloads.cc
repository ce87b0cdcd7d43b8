#include "pipeline/cluster/workloads.h"

#include <algorithm>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "kube/reflector.h"

namespace portcullis::pipeline {
namespace {

using doc::MapAt;
using doc::Value;

const WorkloadKind* WorkloadKindOf(const Value& object) {
  for (const WorkloadKind& kind : kWorkloadKinds) {
    if (object.StringAt("kind") == kind.kind && object.StringAt("apiVersion") == kind.api_version)
      return &kind;
  }
  return nullptr;
}

bool HasValue(const Value& map, std::string_view name, const Value& wanted) {
  const Value* value = map.Find(name);
  return value != nullptr && doc::DataEqual(*value, wanted);
}

// The owner reference of the controller; null if there is none.
Value ControllerReference(const Value& object) {
  const Value metadata = MapAt(object, "metadata");
  for (const Value& owner : doc::Items(metadata, "ownerReferences")) {
    if (HasValue(owner, "controller", Value::Bool(true))) return owner;
  }
  return {};
}

bool IsRunningWorkload(const Value& workload) {
  const Value spec = MapAt(workload, "spec");
  const Value status = MapAt(workload, "status");
  const auto ends_job = [](const Value& condition) {
    const std::string_view type = condition.StringAt("type");
    return (type == "Complete" || type == "Failed") && condition.StringAt("status") == "True";
  };
  return !HasValue(spec, "replicas", Value::Int(0)) &&
         !HasValue(spec, "suspend", Value::Bool(true)) &&
         kube::MetadataField(workload, "deletionTimestamp").empty() &&
         std::ranges::none_of(doc::Items(status, "conditions"), ends_job);
}

Value ControllerUser(std::string_view account, base::Arena& arena) {
  const Value groups[] = {Value::String("system:serviceaccounts"),
                          Value::String("system:serviceaccounts:kube-system"),
                          Value::String("system:authenticated")};
  doc::MapBuilder user;
  user.Set("username", Value::String(arena.Join({"system:serviceaccount:kube-system:", account})));
  user.Set("groups", doc::MakeList(arena, groups));
  return user.Build(arena);
}

// The object that `owner` makes of one of its templates.
Value FromTemplate(const Value& owner, std::string_view template_name, std::string_view api_version,
                   std::string_view kind, base::Arena& arena) {
  const Value source = MapAt(MapAt(owner, "spec"), template_name);
  const std::string_view owner_name = kube::MetadataField(owner, "name");
  const std::string_view owner_kind = owner.StringAt("kind");
  const bool is_deployment = owner_kind == "Deployment";
  doc::MapBuilder reference;
  reference.Set("apiVersion", Value::String(owner.StringAt("apiVersion")));
  reference.Set("kind", Value::String(is_deployment ? "ReplicaSet" : owner_kind));
  reference.Set("name", Value::String(owner_name));
  reference.Set("uid", Value::String(kube::MetadataField(owner, "uid")));
  reference.Set("controller", Value::Bool(true));
  const Value references[] = {reference.Build(arena)};
  doc::MapBuilder metadata;
  metadata.Set("name", Value::String(
                           arena.Join({owner_name, owner_kind == "StatefulSet" ? "-0" : "-next"})));
  metadata.Set("generateName", Value::String(arena.Join({owner_name, "-"})));
  metadata.Set("namespace", Value::String(kube::MetadataField(owner, "namespace")));
  for (const std::string_view name : {"labels", "annotations"}) {
    if (const Value* map = doc::LookupKeys(source, {"metadata", name})) metadata.Set(name, *map);
  }
  metadata.Set("ownerReferences", doc::MakeList(arena, references));
  doc::MapBuilder out;
  out.Set("apiVersion", Value::String(api_version));
  out.Set("kind", Value::String(kind));
  out.Set("metadata", metadata.Build(arena));
  out.Set("spec", MapAt(source, "spec"));
  return out.Build(arena);
}

// A StatefulSet gives its Pods a volume for each claim template.
Value WithClaimVolumes(const Value& pod, const Value& workload, base::Arena& arena) {
  const Value spec = MapAt(workload, "spec");
  const auto claims = doc::Items(spec, "volumeClaimTemplates");
  if (claims.empty()) return pod;
  const Value pod_spec = MapAt(pod, "spec");
  doc::ListBuilder volumes(Value::List(doc::Items(pod_spec, "volumes")));
  for (const Value& claim : claims) {
    const std::string_view name = kube::MetadataField(claim, "name");
    std::erase_if(volumes.items(), [&](const Value& one) { return one.StringAt("name") == name; });
    const Value claim_name =
        Value::String(arena.Join({name, "-", kube::MetadataField(pod, "name")}));
    doc::MapBuilder volume;
    volume.Set("name", Value::String(name));
    volume.Set("persistentVolumeClaim",
               doc::WithEntry(arena, Value::EmptyMap(), "claimName", claim_name));
    volumes.Add(volume.Build(arena));
  }
  return doc::SetAt(arena, pod, doc::Path{"spec", "volumes"}, volumes.Build(arena)).value_or(pod);
}

}  // namespace

bool IsWorkload(const Value& object) { return WorkloadKindOf(object) != nullptr; }

std::vector<Replacement> ReplacementsOf(const Value& workload, base::Arena& arena) {
  const WorkloadKind* kind = WorkloadKindOf(workload);
  const Value owner = ControllerReference(workload);
  if (kind == nullptr || !IsRunningWorkload(workload) || IsWorkload(owner)) return {};
  std::vector<Replacement> out;
  Value parent = workload;
  if (kind->kind == "CronJob") {
    parent = FromTemplate(workload, "jobTemplate", "batch/v1", "Job", arena);
    out.push_back({parent, ControllerUser("cronjob-controller", arena)});
  }
  const Value pod = FromTemplate(parent, "template", "v1", "Pod", arena);
  out.push_back({WithClaimVolumes(pod, workload, arena), ControllerUser(kind->controller, arena)});
  return out;
}

std::string ControllerOfRunningPod(const Value& object) {
  const Value owner = ControllerReference(object);
  const std::string_view phase = MapAt(object, "status").StringAt("phase");
  if (object.StringAt("kind") != "Pod" || !owner.is_map() || phase == "Succeeded" ||
      phase == "Failed")
    return {};
  return std::string(owner.StringAt("kind")) + "/" +
         std::string(kube::MetadataField(object, "namespace")) + "/" +
         std::string(owner.StringAt("name"));
}

}  // namespace portcullis::pipeline
