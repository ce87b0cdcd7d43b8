// The API server's rules for an UPDATE of a built-in kind: which fields are immutable, and how
// others may change. The table kUpdateRules near the end lists them by kind.

#include "validation/builtin/updates.h"

#include <algorithm>
#include <set>

#include "apiserver/defaulting/defaulting.h"
#include "apiserver/plugins.h"
#include "base/join.h"
#include "base/strings.h"
#include "doc/edit.h"
#include "go/text.h"
#include "schema/version_table.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

constexpr std::string_view kImmutable = "field is immutable";

// Returns the node with the value that the stored (old) object has at the same path.
Node Stored(const Node& node) {
  const doc::Value* old = doc::Lookup(node.context().old, node.SourcePath());
  return node.With(old == nullptr ? doc::Value() : *old);
}

Node AtPath(Node node, std::string_view path) {
  for (const std::string_view name : base::Split(path, '.')) node = node[name];
  return node;
}

// Returns true if the API server considers two values equal: an empty list equals an absent list,
// and quantities are compared by amount. `ignored` lists the fields that may differ, each as
// "parent.field".
bool Same(const Node& a, const Node& b, std::string_view ignored = {},
          std::string_view parent = {}) {
  if (doc::DataEqual(a.value(), b.value())) return true;
  if (a.value().is_list() || b.value().is_list()) {
    if (a.Count() != b.Count()) return false;
    for (const Node& item : a.Each()) {
      if (!Same(item, b.Item(item.index()), ignored, a.name())) return false;
    }
    return true;
  }
  if (!a.value().is_map() && !b.value().is_map()) {
    return a && b && (IsOneOf(parent, "requests limits overhead") || a.name() == "sizeLimit") &&
           a.Amount() == b.Amount();
  }
  const std::string_view name = a.name().empty() ? parent : a.name();
  for (const Node* side : {&a, &b}) {
    for (const Node& entry : side->Each()) {
      const std::string_view field = entry.name();
      if ((side == &b && a[field]) || IsOneOf(Cat(name, ".", field), ignored)) continue;
      if (!Same(a[field], b[field], ignored, name)) return false;
    }
  }
  return true;
}

bool Changed(const Node& node, std::string_view ignored = {}) {
  return !Same(node, Stored(node), ignored);
}

void Immutable(const Node& node, std::string_view ignored = {}) {
  if (!Changed(node, ignored)) return;
  // Long lists and objects are left out of the message. The API server prints whole templates here,
  // which is unhelpful.
  const std::string shown = node ? node.Shown() : "null";
  node.Report(Reason::kInvalid, node.Count() != 0 && shown.size() > 200 ? "" : shown, kImmutable);
}

void ImmutableDataUpdate(const Node& object) {
  if (!object.Old()["immutable"].IsTrue()) return;
  for (const std::string_view field : {"immutable", "data", "binaryData"}) {
    if (!object[field].IsUnchanged())
      object[field].Forbidden("field is immutable when `immutable` is set");
  }
}

// Checks that an update keeps the annotations that name the scheduling group of a workload's Pods.
void FixedPodGroup(const Node& workload) {
  if (schema::TargetKubernetes() < 38) return;
  const Node annotations = workload["metadata"]["annotations"];
  for (const std::string_view key :
       {"scheduling.k8s.io/workload-name", "scheduling.k8s.io/group-template-name",
        "scheduling.k8s.io/parent-compositepodgroup"}) {
    if (key.ends_with("/parent-compositepodgroup") && workload["kind"] != "Job") continue;
    if (Changed(annotations.Key(key))) annotations.Key(key).Invalid(kImmutable);
  }
}

void JobUpdate(const Node& job) {
  FixedPodGroup(job);
  const Node spec = job["spec"];
  const Node completions = spec["completions"];
  if (spec["completionMode"] != "Indexed") {
    Immutable(completions);
  } else if (completions && Changed(completions) &&
             completions.Int() != spec["parallelism"].Int()) {
    completions.Invalid("can only be modified in tandem with spec.parallelism");
  }
  const Node status = job.Old()["status"];
  const bool is_running = schema::TargetLacks("MutableSchedulingDirectivesForSuspendedJobs")
                              ? static_cast<bool>(status["startTime"])
                              : status["active"].Int() > 0;
  if (!job.Old()["spec"]["suspend"].IsTrue() || is_running) return Immutable(spec["template"]);
  if (schema::TargetLacks("MutablePodResourcesForSuspendedJobs")) {
    return Immutable(
        spec["template"]["spec"],
        "spec.nodeSelector spec.tolerations spec.schedulingGates affinity.nodeAffinity");
  }
  Immutable(spec["template"]["spec"],
            "spec.nodeSelector spec.tolerations spec.schedulingGates affinity.nodeAffinity "
            "containers.resources initContainers.resources");
}

bool HasItem(const Node& list, const Node& wanted, std::string_view ignored = {}) {
  for (const Node& item : list.Each()) {
    if (Same(item, wanted, ignored, list.name())) return true;
  }
  return false;
}

// Checks that an update only narrows the Pod's choice of nodes. That is allowed while the Pod has
// scheduling gates.
void OnlyNarrowsNodeChoice(const Node& spec) {
  const Node selector = spec["nodeSelector"];
  for (const Node& label : Stored(selector).Each()) {
    if (Changed(selector[label.name()]))
      selector.Invalid(
          "only additions to spec.nodeSelector are allowed (no mutations or deletions)");
  }
  const Node terms = AtPath(
      spec,
      "affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms");
  if (Stored(terms).IsEmpty()) return;
  if (Stored(terms).Count() != terms.Count())
    return terms.Invalid("no additions/deletions to non-empty NodeSelectorTerms list are allowed");
  for (const Node& term : terms.Each()) {
    bool kept = term.IsEmpty() == Stored(term).IsEmpty();
    for (const Node& list : Stored(term).Each()) {
      for (const Node& old : list.Each())
        kept = kept && Same(old, term[list.name()].Item(old.index()));
    }
    if (!kept) term.Invalid("only additions are allowed (no mutations or deletions)");
  }
}

// Checks that an update leaves a Pod's AppArmor and mirror Pod annotations unchanged.
void FixedAnnotations(const Node& annotations) {
  for (const Node& side : {annotations, Stored(annotations)}) {
    for (const Node& entry : side.Each()) {
      const Node now = annotations.Key(entry.name());
      const bool mirror = entry.name() == "kubernetes.io/config.mirror";
      if ((!mirror && !entry.name().starts_with(kAppArmorAnnotation)) || !Changed(now)) continue;
      now.Forbidden(Cat("may not ", Stored(now) ? "remove or update " : "add ",
                        mirror ? "mirror pod annotation" : "AppArmor annotations"));
    }
  }
}

void MutablePodFields(const Node& spec) {
  const Node deadline = spec["activeDeadlineSeconds"];
  InRange(deadline, 0, INT32_MAX);
  if (const Node old = Stored(deadline)) {
    if (!deadline)
      deadline.Report(Reason::kInvalid, "null",
                      "must not update from a positive integer to nil value");
    if (deadline.Int() > old.Int())
      deadline.Invalid("must be less than or equal to previous value");
  }
  const Node tolerations = spec["tolerations"];
  for (const Node& old : Stored(tolerations).Each()) {
    if (!HasItem(tolerations, old, "tolerations.tolerationSeconds"))
      tolerations.Forbidden("existing toleration can not be modified except its tolerationSeconds");
  }
  const Node gates = spec["schedulingGates"];
  for (const Node& gate : gates.Each()) {
    if (!HasItem(Stored(gates), gate))
      gate["name"].Forbidden(Cat("only deletion is allowed, but found new scheduling gate '",
                                 gate["name"].Text(), "'"));
  }
}

void PodUpdate(const Node& pod) {
  const Node spec = pod["spec"];
  FixedAnnotations(pod["metadata"]["annotations"]);
  for (const Node& list : {spec["containers"], spec["initContainers"]}) {
    if (list.Count() != Stored(list).Count())
      return list.Forbidden("pod updates may not add or remove containers");
  }
  MutablePodFields(spec);
  std::string ignored =
      "containers.image initContainers.image spec.activeDeadlineSeconds spec.tolerations "
      "spec.schedulingGates";
  if (pod.Old()["spec"]["schedulingGates"]) {
    OnlyNarrowsNodeChoice(spec);
    ignored += " spec.nodeSelector affinity.nodeAffinity";
  }
  base::Arena& arena = pod.context().arena;
  const auto spec_of = [&](const doc::Value& object) {
    return pod.With(
        apiserver::WithoutTokenVolume(object, arena, apiserver::TokenVolume::kAny))["spec"];
  };
  const Node old = spec_of(pod.Old().value());
  if (Same(spec_of(pod.value()), old, ignored)) return;
  // A manifest lacks the fields that the API server filled in when the Pod was created, so compare
  // again with those fields added.
  if (Same(spec_of(apiserver::ServerFill(pod.value(), schema::TypeTable::Builtin(), arena, {})),
           old, ignored))
    return;
  spec.Forbidden(
      "pod updates may not change fields other than "
      "`spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`"
      "spec.tolerations` (only additions to existing "
      "tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was "
      "previously negative),`spec.schedulingGates` (only deletions of existing scheduling "
      "gates),`spec.nodeSelector` (only additions, and only while the pod has scheduling "
      "gates),`spec.affinity.nodeAffinity` (only while the pod has scheduling gates)");
}

void ServiceUpdate(const Node& service) {
  constexpr std::string_view kSetOnce = "may not change once set";
  const Node spec = service["spec"];
  const Node old = Stored(spec);
  if (spec["type"] == "ExternalName" || old["type"] == "ExternalName") return;
  for (const Node& list : {spec["clusterIPs"], spec["ipFamilies"]}) {
    const bool may_change =
        list.name() == "ipFamilies" && (spec["clusterIP"] == "None" || old["clusterIP"] == "None");
    for (const Node& item : list.Each()) {
      if (!may_change && Stored(item) && Changed(item)) item.With(list.value()).Invalid(kSetOnce);
    }
    if (list && list.Count() < Stored(list).Count() && spec["ipFamilyPolicy"] != "SingleStack") {
      spec["ipFamilyPolicy"].Invalid(Cat("must be 'SingleStack' to release the secondary ",
                                         list.name() == "ipFamilies" ? "IP family" : "cluster IP"));
    }
  }
  if (spec["type"] != "LoadBalancer" || old["type"] != "LoadBalancer") return;
  if (Changed(spec["loadBalancerClass"])) spec["loadBalancerClass"].Invalid(kSetOnce);
  if (const Node port = spec["healthCheckNodePort"]; port && Stored(port) && Changed(port))
    port.Forbidden(kImmutable);
}

void ClaimUpdate(const Node& claim) {
  const Node spec = claim["spec"];
  const Node old = claim.Old();
  // If the stored claim is known only from its manifest (its resourceVersion is then "1"), assume
  // that it is bound and has the size that it requested.
  const bool assumed = old["metadata"]["resourceVersion"] == "1";
  std::string ignored = assumed || old["status"]["phase"] == "Bound"
                            ? "requests.storage spec.volumeAttributesClassName"
                            : "";
  for (const std::string_view field : {"volumeName", "storageClassName"}) {
    if (!old["spec"][field]) ignored += Cat(" spec.", field);
  }
  if (Changed(spec, ignored))
    spec.Forbidden(
        "spec is immutable after creation except resources.requests and volumeAttributesClassName "
        "for bound claims");
  const Node size = spec["resources"]["requests"]["storage"];
  Node capacity = old["status"]["capacity"]["storage"];
  if (assumed && !capacity) capacity = Stored(size);
  if (size.Amount().Compare(Stored(size).Amount()) < 0 &&
      size.Amount().Compare(capacity.Amount()) <= 0)
    size.Forbidden("field can not be less than status.capacity");
  Immutable(spec.Unnamed()["volumeMode"]);
  const Node legacy = claim["metadata"]["annotations"]["volume.beta.kubernetes.io/storage-class"];
  if (legacy || spec["storageClassName"] != Stored(legacy).Text()) Immutable(legacy);
  if (const Node name = spec["volumeAttributesClassName"];
      name.IsEmpty() && Changed(name) && old["status"]["currentVolumeAttributesClassName"]) {
    name.Forbidden(Cat("update to ", name ? "empty string" : "nil",
                       " is forbidden when status.currentVolumeAttributesClassName is not nil"));
  }
}

// Returns the node affinity as text, with beta node labels replaced by their stable successors.
std::string WithStableLabels(const Node& affinity) {
  constexpr std::pair<std::string_view, std::string_view> kLabels[] = {
      {"failure-domain.beta.", "topology."},
      {"beta.kubernetes.io/instance-type", "node.kubernetes.io/instance-type"},
      {"beta.kubernetes.io/", "kubernetes.io/"}};
  std::string text = affinity.Shown();
  for (const auto& [beta, stable] : kLabels) {
    for (std::size_t at = text.find(beta); at != std::string::npos; at = text.find(beta, at))
      text.replace(at, beta.size(), stable);
  }
  return text;
}

void VolumeUpdate(const Node& volume) {
  const Node spec = volume["spec"];
  const bool expandable = static_cast<bool>(Stored(spec)["csi"]["controllerExpandSecretRef"]);
  for (const std::string_view source : base::Split(kPersistentSources, ' ')) {
    if (Changed(spec[source], expandable ? "" : "csi.controllerExpandSecretRef"))
      spec[source].Unnamed()["persistentvolumesource"].Forbidden(
          "spec.persistentvolumesource is immutable after creation");
  }
  Immutable(spec.Unnamed()["volumeMode"]);
  const Node affinity = spec.Unnamed()["nodeAffinity"];
  if (Stored(affinity) && WithStableLabels(affinity) != WithStableLabels(Stored(affinity)))
    affinity.Invalid("field is immutable, except for updating from beta label to GA");
  if (const Node name = spec["volumeAttributesClassName"]; !name && Stored(name))
    name.Forbidden("update from non-nil value to nil is forbidden");
}

NameSet Names(const Node& list) {
  NameSet names;
  for (const Node& item : list.Each()) names.insert(item.Text());
  return names;
}

void QuotaUpdate(const Node& quota) {
  const Node scopes = quota["spec"]["scopes"];
  if (Names(scopes) != Names(Stored(scopes))) Immutable(scopes);
}

void AttributesClassUpdate(const Node& object) {
  for (const std::string_view field : {"driverName", "parameters"}) {
    if (Changed(object[field]))
      object[field].Forbidden(Cat("updates to ", field, " are forbidden."));
  }
}

// Checks an update of a ServiceCIDR. Existing ranges are immutable, but a range of the other IP
// family may be added.
void ServiceRangeUpdate(const Node& object) {
  const Node cidrs = object["spec"]["cidrs"];
  if (cidrs.Count() < Stored(cidrs).Count()) return Immutable(cidrs);
  for (const Node& old : Stored(cidrs).Each()) Immutable(cidrs.Item(old.index()));
}

void EventUpdate(const Node& event) {
  if (event["apiVersion"] == "v1") return;
  Immutable(event["regarding"].Named("involvedObject"));
  Immutable(event["note"].Named("message"));
  for (const std::string_view field : base::Split(
           "reason type eventTime action related reportingController reportingInstance", ' ')) {
    if (Changed(event[field])) event[field].Invalid(kImmutable);
  }
}

struct UpdateRule {
  std::string_view kinds;
  std::string_view immutable;  // space-separated paths of immutable fields
  Check check = nullptr;
  // The fields of `spec` that the cluster assigns. WithAssignedFields copies them from the stored
  // object.
  std::string_view assigned = {};
};

constexpr UpdateRule kUpdateRules[] = {
    {"Deployment ReplicaSet", "spec.selector", FixedPodGroup},
    {"DaemonSet", "spec.selector"},
    {"StatefulSet",
     "spec.selector spec.volumeClaimTemplates spec.serviceName spec.podManagementPolicy"},
    {"Job",
     "spec.selector spec.completionMode spec.podFailurePolicy spec.backoffLimitPerIndex "
     "spec.managedBy spec.successPolicy",
     JobUpdate, "selector"},
    {"Pod", "", PodUpdate,
     "nodeName serviceAccount serviceAccountName imagePullSecrets priority priorityClassName "
     "preemptionPolicy overhead ephemeralContainers"},
    {"Service", "", ServiceUpdate},
    {"ConfigMap Secret", "type", ImmutableDataUpdate},
    {"PersistentVolumeClaim", "", ClaimUpdate,
     "volumeName storageClassName dataSource dataSourceRef"},
    {"PersistentVolume", "", VolumeUpdate},
    {"StorageClass", "parameters provisioner reclaimPolicy volumeBindingMode"},
    {"RoleBinding ClusterRoleBinding", "roleRef"},
    {"ResourceQuota", "", QuotaUpdate},
    {"PriorityClass", "value preemptionPolicy"},
    {"CustomResourceDefinition", "spec.scope spec.names.kind spec.group spec.names.plural"},
    {"EndpointSlice", "addressType"},
    {"IngressClass", "spec.controller"},
    {"RuntimeClass", "handler"},
    {"ResourceClaim ResourceClaimTemplate", "spec"},
    {"CSIDriver", "spec.volumeLifecycleModes spec.attachRequired"},
    {"VolumeAttributesClass", "", AttributesClassUpdate},
    {"ServiceCIDR", "", ServiceRangeUpdate},
    {"Event", "", EventUpdate},
};

const UpdateRule* UpdateRuleOf(const Node& object) {
  const auto* rule = std::ranges::find_if(kUpdateRules, [&](const UpdateRule& row) {
    return IsOneOf(object["kind"].Text(), row.kinds);
  });
  return rule == std::end(kUpdateRules) ? nullptr : rule;
}

}  // namespace

doc::Value WithAssignedFields(const Node& object) {
  doc::Value out = object.value();
  const UpdateRule* rule = UpdateRuleOf(object);
  if (rule == nullptr) return out;
  const auto keep = [&](const Node& field) {
    if (field || !Stored(field)) return;
    out = doc::SetAt(object.context().arena, out, field.SourcePath(), Stored(field).value(),
                     {.create_parents = true})
              .value_or(out);
  };
  for (const std::string_view field : base::Split(rule->assigned, ' ')) keep(object["spec"][field]);
  if (object["kind"] == "Job") {
    for (const std::string_view label : kJobLabels)
      keep(AtPath(object, "spec.template.metadata.labels")[label]);
  }
  return out;
}

void CheckMetadataUpdate(const Node& metadata) {
  if (!Stored(metadata)["deletionTimestamp"]) return;
  const Node finalizers = metadata["finalizers"];
  const NameSet old = Names(Stored(finalizers));
  std::set<std::string> added;
  for (const Node& finalizer : finalizers.Each()) {
    if (!old.contains(finalizer.Text())) added.insert(finalizer.Shown());
  }
  if (!added.empty())
    finalizers.Forbidden(
        Cat("no new finalizers can be added if the object is being deleted, found new finalizers "
            "[]string{",
            base::Join(added), "}"));
}

void CheckUpdate(const Node& object) {
  const UpdateRule* rule = UpdateRuleOf(object);
  if (rule == nullptr) return;
  for (const std::string_view path : base::Split(rule->immutable, ' '))
    Immutable(AtPath(object, path));
  if (rule->check != nullptr) rule->check(object);
}

}  // namespace portcullis::validation
