#include "pipeline/cluster/workloads.h"

#include <algorithm>
#include <set>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/literals.h"
#include "kube/reflector.h"
#include "schema/generated_names.h"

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

// Returns the owner reference of the object's controller, or null if there is none.
Value ControllerReference(const Value& object) {
  const Value metadata = MapAt(object, "metadata");
  for (const Value& owner : doc::Items(metadata, "ownerReferences")) {
    if (HasValue(owner, "controller", Value::Bool(true))) return owner;
  }
  return {};
}

// Returns false if the workload will never start another Pod. One that is scaled to zero, paused or
// suspended still may, because an autoscaler or a queue undoes that without a review.
bool MayStartPods(const Value& workload) {
  const Value spec = MapAt(workload, "spec");
  const Value status = MapAt(workload, "status");
  const auto ends_job = [](const Value& condition) {
    const std::string_view type = condition.StringAt("type");
    return (type == "Complete" || type == "Failed") && condition.StringAt("status") == "True";
  };
  // An operator keeps its old revisions as empty ReplicaSets, as a Deployment does.
  const bool is_old_revision = workload.StringAt("kind") == "ReplicaSet" &&
                               HasValue(spec, "replicas", Value::Int(0)) &&
                               ControllerReference(workload).is_map();
  return !is_old_revision && !HasValue(spec, "completions", Value::Int(0)) &&
         kube::MetadataField(workload, "deletionTimestamp").empty() &&
         std::ranges::none_of(doc::Items(status, "conditions"), ends_job);
}

// Returns the `userInfo` of a request from the ServiceAccount `account` in kube-system.
Value ControllerUser(std::string_view account, base::Arena& arena) {
  const Value groups[] = {Value::String("system:serviceaccounts"),
                          Value::String("system:serviceaccounts:kube-system"),
                          Value::String("system:authenticated")};
  doc::MapBuilder user;
  user.Set("username", Value::String(arena.Join({"system:serviceaccount:kube-system:", account})));
  user.Set("groups", doc::MakeList(arena, groups));
  return user.Build(arena);
}

// These constants replace values that a cluster computes or picks at random. They have the form of
// the real values.
constexpr std::string_view kTemplateHash = "5d8f7c9b64";
constexpr std::string_view kScheduledMinute = "29453760";
constexpr std::string_view kScheduledTime = "2026-01-01T00:00:00Z";
constexpr std::string_view kOwnerUid = "7c1f0a52-3b9e-4d68-a4f1-92e5b06d8c37";
constexpr std::string_view kNodeName = "node-1";

// Builds the Pod or Job that a controller creates from the template in `owner`.
class FromTemplate {
 public:
  FromTemplate(const Value& owner, base::Arena& arena)
      : owner_(owner),
        owner_spec_(MapAt(owner, "spec")),
        kind_(owner.StringAt("kind")),
        name_(kube::MetadataField(owner, "name")),
        uid_(kube::MetadataField(owner, "uid")),
        source_(MapAt(owner_spec_, kind_ == "CronJob" ? "jobTemplate" : "template")),
        spec_(MapAt(source_, "spec")),
        labels_(MapAt(source_, {"metadata", "labels"})),
        annotations_(MapAt(source_, {"metadata", "annotations"})),
        arena_(arena) {
    if (name_.empty())
      name_ = arena.Join(
          {schema::GeneratedNamePrefix(kube::MetadataField(owner, "generateName")), kDrawnSuffix});
    if (uid_.empty()) uid_ = kOwnerUid;
  }

  Value Job() {
    Set(metadata_, "name", arena_.Join({name_, "-", kScheduledMinute}));
    Set(annotations_, "batch.kubernetes.io/cronjob-scheduled-timestamp", kScheduledTime);
    return Build("batch/v1", "Job");
  }

  Value Pod() {
    if (kind_ == "Deployment") {
      constexpr std::size_t kLongestName = 252 - kTemplateHash.size();
      kind_ = "ReplicaSet";
      name_ = arena_.Join({name_.substr(0, kLongestName), "-", kTemplateHash});
      Set(labels_, "pod-template-hash", kTemplateHash);
    }
    Set(metadata_, "generateName", arena_.Join({name_, "-"}));
    if (const Value* finalizers = doc::LookupKeys(source_, {"metadata", "finalizers"}))
      Set(metadata_, "finalizers", *finalizers);
    if (kind_ == "StatefulSet") AddStatefulIdentity();
    if (kind_ == "DaemonSet") AddDaemonScheduling();
    if (kind_ == "Job") AddJobTracking();
    return Build("v1", "Pod");
  }

 private:
  void Set(Value& map, std::string_view key, const Value& value) {
    map = doc::WithEntry(arena_, map, key, value);
  }
  void Set(Value& map, std::string_view key, std::string_view text) {
    Set(map, key, Value::String(text));
  }
  void Append(Value& map, std::string_view key, const Value& item) {
    const Value list = Value::List(doc::Items(map, key));
    Set(map, key, doc::WithInserted(arena_, list, list.size(), item));
  }
  Value Map(std::initializer_list<doc::OptionalField> fields) {
    return doc::MapWithoutUnset(arena_, fields);
  }
  Value ListOf(const Value& item) { return doc::MakeList(arena_, {&item, 1}); }

  Value Build(std::string_view api_version, std::string_view kind) {
    Set(metadata_, "namespace", kube::MetadataField(owner_, "namespace"));
    if (labels_.size() != 0) Set(metadata_, "labels", labels_);
    if (annotations_.size() != 0) Set(metadata_, "annotations", annotations_);
    Append(metadata_, "ownerReferences",
           Map({{"apiVersion", owner_.StringAt("apiVersion")},
                {"kind", kind_},
                {"name", name_},
                {"uid", uid_},
                {"controller", Value::Bool(true)},
                {"blockOwnerDeletion", Value::Bool(true)}}));
    return Map(
        {{"apiVersion", api_version}, {"kind", kind}, {"metadata", metadata_}, {"spec", spec_}});
  }

  void AddStatefulIdentity() {
    const std::string_view index =
        arena_.CopyString(std::to_string(doc::IntegerAt(owner_spec_, {"ordinals", "start"})));
    const std::string_view pod = arena_.Join({name_, "-", index});
    Set(metadata_, "name", pod);
    Set(labels_, "controller-revision-hash", arena_.Join({name_, "-", kTemplateHash}));
    Set(labels_, "statefulset.kubernetes.io/pod-name", pod);
    Set(labels_, "apps.kubernetes.io/pod-index", index);
    Set(spec_, "hostname", pod);
    Set(spec_, "subdomain", owner_spec_.StringAt("serviceName"));
    // The volumes for volumeClaimTemplates come first, and replace the Pod template's volumes of
    // the same name.
    doc::ListBuilder volumes;
    std::set<std::string_view> claims;
    for (const Value& claim : doc::Items(owner_spec_, "volumeClaimTemplates")) {
      const std::string_view name = kube::MetadataField(claim, "name");
      if (!claims.insert(name).second) continue;
      volumes.Add(
          Map({{"name", name},
               {"persistentVolumeClaim", Map({{"claimName", arena_.Join({name, "-", pod})}})}}));
    }
    for (const Value& volume : doc::Items(spec_, "volumes")) {
      if (!claims.contains(volume.StringAt("name"))) volumes.Add(volume);
    }
    if (!claims.empty()) Set(spec_, "volumes", volumes.Build(arena_));
  }

  void AddDaemonScheduling() {
    Set(labels_, "controller-revision-hash", kTemplateHash);
    Set(labels_, "pod-template-generation", "1");
    for (const char* taint : {"not-ready", "unreachable"}) Tolerate(taint, "NoExecute");
    for (const char* taint : {"disk-pressure", "memory-pressure", "pid-pressure", "unschedulable"})
      Tolerate(taint, "NoSchedule");
    if (doc::BoolAt(spec_, "hostNetwork")) Tolerate("network-unavailable", "NoSchedule");
    // The DaemonSet controller picks a node by the template's node affinity, and then replaces the
    // required terms with that node's name.
    const Value node = Map({{"key", "metadata.name"},
                            {"operator", "In"},
                            {"values", ListOf(Value::String(kNodeName))}});
    Value affinity = MapAt(spec_, "affinity");
    Value node_affinity = MapAt(affinity, "nodeAffinity");
    Set(node_affinity, "requiredDuringSchedulingIgnoredDuringExecution",
        Map({{"nodeSelectorTerms", ListOf(Map({{"matchFields", ListOf(node)}}))}}));
    Set(affinity, "nodeAffinity", node_affinity);
    Set(spec_, "affinity", affinity);
  }

  // Adds a toleration for the taint. It replaces an existing toleration with the same key, operator
  // and effect.
  void Tolerate(std::string_view taint, std::string_view effect) {
    const std::string_view key = arena_.Join({"node.kubernetes.io/", taint});
    const Value added = Map({{"key", key}, {"operator", "Exists"}, {"effect", effect}});
    const auto is_same = [&](const Value& one) {
      return one.StringAt("key") == key && one.StringAt("operator") == "Exists" &&
             one.StringAt("effect") == effect;
    };
    doc::ListBuilder tolerations(Value::List(doc::Items(spec_, "tolerations")));
    std::ranges::replace_if(tolerations.items(), is_same, added);
    if (std::ranges::none_of(tolerations.items(), is_same)) tolerations.Add(added);
    Set(spec_, "tolerations", tolerations.Build(arena_));
  }

  void AddJobTracking() {
    Append(metadata_, "finalizers", Value::String("batch.kubernetes.io/job-tracking"));
    if (!doc::BoolAt(owner_spec_, "manualSelector")) {
      Set(labels_, "job-name", name_);
      Set(labels_, "batch.kubernetes.io/job-name", name_);
      Set(labels_, "controller-uid", uid_);
      Set(labels_, "batch.kubernetes.io/controller-uid", uid_);
    }
    if (owner_spec_.StringAt("completionMode") == "Indexed") AddCompletionIndex();
  }

  void AddCompletionIndex() {
    constexpr std::string_view kIndex = "batch.kubernetes.io/job-completion-index";
    constexpr std::string_view kVariable = "JOB_COMPLETION_INDEX";
    constexpr std::size_t kLongestName = 55;
    Set(metadata_, "generateName", arena_.Join({name_.substr(0, kLongestName), "-0-"}));
    Set(labels_, kIndex, "0");
    Set(annotations_, kIndex, "0");
    if (doc::Member(owner_spec_, "backoffLimitPerIndex") != nullptr)
      Set(annotations_, "batch.kubernetes.io/job-index-failure-count", "0");
    Set(spec_, "hostname", arena_.Join({name_, "-0"}));
    const Value field = Map({{"fieldPath", arena_.Join({"metadata.labels['", kIndex, "']"})}});
    const Value variable = Map({{"name", kVariable}, {"valueFrom", Map({{"fieldRef", field}})}});
    const auto is_it = [&](const Value& one) { return one.StringAt("name") == kVariable; };
    for (const char* list : {"initContainers", "containers"}) {
      doc::ListBuilder containers(Value::List(doc::Items(spec_, list)));
      for (Value& container : containers.items()) {
        if (container.is_map() && std::ranges::none_of(doc::Items(container, "env"), is_it))
          Append(container, "env", variable);
      }
      if (containers.size() != 0) Set(spec_, list, containers.Build(arena_));
    }
  }

  const Value owner_;
  const Value owner_spec_;
  // These identify the owner in the new object's ownerReferences. For a Deployment, the owner is
  // its ReplicaSet.
  std::string_view kind_, name_, uid_;
  const Value source_;  // the template
  Value metadata_ = Value::EmptyMap();
  Value spec_, labels_, annotations_;
  base::Arena& arena_;
};

}  // namespace

bool IsWorkload(const Value& object) { return WorkloadKindOf(object) != nullptr; }

std::optional<Replacement> NextObjectOf(const Value& workload, base::Arena& arena) {
  const WorkloadKind* kind = WorkloadKindOf(workload);
  if (kind == nullptr || !MayStartPods(workload)) return std::nullopt;
  FromTemplate next(workload, arena);
  return Replacement{kind->kind == "CronJob" ? next.Job() : next.Pod(),
                     ControllerUser(kind->controller, arena)};
}

std::optional<Replacement> FirstObjectOf(const Value& workload, base::Arena& arena) {
  if (IsWorkload(ControllerReference(workload))) return std::nullopt;
  return NextObjectOf(workload, arena);
}

doc::Path TemplatePathOf(const Value& workload, std::string_view created_kind) {
  if (workload.StringAt("kind") != "CronJob") return {"spec", "template"};
  if (created_kind == "Job") return {"spec", "jobTemplate"};
  return {"spec", "jobTemplate", "spec", "template"};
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
