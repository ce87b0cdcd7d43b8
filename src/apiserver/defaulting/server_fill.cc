// What the server adds on CREATE between the mutating and the validating phase: system metadata,
// and what the resources' own code prepares.
//
// What the server's code for Pods sets on CREATE, after mutation.

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "apiserver/defaulting/defaulting.h"
#include "apiserver/defaulting/rules.h"
#include "apiserver/defaulting/steps.h"
#include "schema/generated_names.h"
#include "schema/version_table.h"

namespace portcullis::apiserver {

namespace {

// Kinds whose objects start with generation 1; custom resources all do.
constexpr std::array<std::string_view, 28> kGenerations = {"MutatingAdmissionPolicy",
                                                           "MutatingAdmissionPolicyBinding",
                                                           "MutatingWebhookConfiguration",
                                                           "ValidatingAdmissionPolicy",
                                                           "ValidatingAdmissionPolicyBinding",
                                                           "ValidatingWebhookConfiguration",
                                                           "DaemonSet",
                                                           "Deployment",
                                                           "ReplicaSet",
                                                           "StatefulSet",
                                                           "CronJob",
                                                           "Job",
                                                           "PodTemplate",
                                                           "ReplicationController",
                                                           "EndpointSlice",
                                                           "FlowSchema",
                                                           "PriorityLevelConfiguration",
                                                           "Ingress",
                                                           "IngressClass",
                                                           "NetworkPolicy",
                                                           "PodDisruptionBudget",
                                                           "DeviceClass",
                                                           "DeviceTaintRule",
                                                           "ResourceSlice",
                                                           "PriorityClass",
                                                           "CustomResourceDefinition",
                                                           "Eviction",
                                                           "EvictionRequest"};

// Kinds whose status a creator may write.
constexpr std::array<std::string_view, 6> kKeptStatus = {
    "Node", "MutatingAdmissionPolicy", "LeaseCandidate", "ServiceCIDR", "Workload", "APIService"};

bool HasGeneration(const schema::Kind& kind) {
  if (kind.custom) return true;
  if (kind.kind == "Pod") return schema::TargetKubernetes() >= 33;
  if (kind.kind == "HorizontalPodAutoscaler") return !schema::TargetLacks("HPAGeneration");
  if (kind.kind == "ClusterTrustBundle" || kind.kind == "PodCertificateRequest")
    return schema::TargetKubernetes() >= 38;
  return kind.group != "policy" || kind.kind != "Eviction"
             ? std::ranges::contains(kGenerations, kind.kind)
             : false;
}

void FillMetadata(Fields& metadata, const schema::Kind& kind, const ServerFacts& facts) {
  base::Arena& arena = metadata.arena();
  if (metadata.GetString("name").empty() && !metadata.GetString("generateName").empty()) {
    std::string name(schema::GeneratedNamePrefix(metadata.GetString("generateName")));
    name += facts.generated_suffix;
    metadata.Set("name", doc::MakeString(arena, name));
  }
  metadata.Remove("deletionTimestamp");
  metadata.Remove("deletionGracePeriodSeconds");
  metadata.Remove("selfLink");
  if (!facts.uid.empty()) metadata.Set("uid", doc::MakeString(arena, facts.uid));
  if (!facts.creation_timestamp.empty()) {
    metadata.Set("creationTimestamp", doc::MakeString(arena, facts.creation_timestamp));
  }
  if (HasGeneration(kind)) metadata.SetInt("generation", 1);
}

void ResetStatus(Fields& fields, const schema::Kind& kind) {
  if (kind.custom) {
    if (kind.FindSubresource("status") != nullptr) fields.Remove("status");
    return;
  }
  const schema::Field* status = kind.schema->FindField("status");
  if (status == nullptr || kind.FindSubresource("status") == nullptr ||
      std::ranges::contains(kKeptStatus, kind.kind)) {
    return;
  }
  if (!status->always()) {
    fields.Remove("status");
    return;
  }
  Workspace& workspace = fields.workspace();
  workspace.rules = false;
  const doc::Value zero = ZeroValue(workspace, *status->schema);
  workspace.rules = true;
  fields.Set("status", zero);
}

}  // namespace

doc::Value ServerFill(const doc::Value& object, const schema::TypeTable& types, base::Arena& arena,
                      const ServerFacts& facts) {
  const schema::Kind* kind = types.FindKindOf(object);
  if (kind == nullptr || kind->schema == nullptr || kind->plural.empty()) return object;
  thread_local Workspace workspace;
  workspace.Reset(arena);
  workspace.root = kind;
  Fields fields(workspace, object);
  fields.Edit("metadata", true, [&](Fields& metadata) { FillMetadata(metadata, *kind, facts); });
  ResetStatus(fields, *kind);
  if (!kind->custom) PrepareForCreate(fields, *kind, facts);
  return fields.Build();
}

namespace {

struct Step {
  std::string_view group;
  std::string_view kind;
  void (*prepare)(Fields& fields, const ServerFacts& facts);
};

void PrepareNamespace(Fields& fields, const ServerFacts&) {
  fields.Edit("spec", true, [](Fields& spec) {
    const doc::Value old = spec.Get("finalizers");
    std::vector<doc::Value> finalizers;
    if (old.is_list()) finalizers.assign(old.as_list().begin(), old.as_list().end());
    for (const doc::Value& finalizer : finalizers) {
      if (finalizer.is_string() && finalizer.as_string() == "kubernetes") return;
    }
    finalizers.push_back(doc::Value::String("kubernetes"));
    spec.Set("finalizers", doc::MakeList(spec.arena(), finalizers));
  });
  fields.Edit("status", true, [](Fields& status) { status.SetString("phase", "Active"); });
}

// What only the kubelet's old dynamic configuration and a feature that is off could use.
void PrepareNode(Fields& fields, const ServerFacts&) {
  fields.Edit("spec", false, [](Fields& spec) {
    spec.Remove("configSource");
    if (schema::TargetLacks("InPlacePodVerticalScalingSchedulerPreemption"))
      spec.Remove("podPreemptionPolicy");
  });
  fields.Edit("status", false, [](Fields& status) { status.Remove("config"); });
}

// Members of features that are off by default.
void PrepareLease(Fields& fields, const ServerFacts&) {
  fields.Edit("spec", false, [](Fields& spec) {
    spec.Remove("strategy");
    spec.Remove("preferredHolder");
  });
}

void PrepareSlice(Fields& fields, const ServerFacts&) {
  fields.Edit("spec", false, [](Fields& spec) {
    spec.Remove("partitionTypeAttribute");
    if (schema::TargetLacks("DRAOptionalNodeOperations")) spec.Remove("skipNodeOperations");
  });
}

void PrepareVolume(Fields& fields, const ServerFacts& facts) {
  fields.Edit("status", true, [&](Fields& status) {
    status.SetString("phase", "Pending");
    if (!facts.creation_timestamp.empty()) {
      status.Set("lastPhaseTransitionTime",
                 doc::MakeString(status.arena(), facts.creation_timestamp));
    }
  });
}

// The two names of a claim's source follow each other.
void PrepareClaim(Fields& fields, const ServerFacts&) {
  fields.Edit("spec", false, [](Fields& spec) {
    // References to other namespaces are off by default, and dataSource alone may name only a claim
    // or a snapshot. The server drops the rest.
    if (!spec.Get("dataSourceRef").StringAt("namespace").empty()) spec.Remove("dataSourceRef");
    const doc::Value source = spec.Get("dataSource");
    const doc::Value reference = spec.Get("dataSourceRef");
    const std::string_view group = source.StringAt("apiGroup");
    const std::string_view kind = source.StringAt("kind");
    const bool supported = (group.empty() && kind == "PersistentVolumeClaim") ||
                           (group == "snapshot.storage.k8s.io" && kind == "VolumeSnapshot");
    if (reference.is_null() && !supported) {
      spec.Remove("dataSource");
      return;
    }
    if (source.is_map() && reference.is_null()) {
      spec.Set("dataSourceRef", source);
    } else if (reference.is_map() && source.is_null() && reference.Find("namespace") == nullptr) {
      spec.Set("dataSource", reference);
    }
  });
}

void PrepareDaemonSet(Fields& fields, const ServerFacts&) {
  constexpr std::string_view kGeneration = "deprecated.daemonset.template.generation";
  fields.Edit("metadata", true, [&](Fields& metadata) {
    metadata.Edit("annotations", true, [&](Fields& annotations) {
      if (annotations.GetString(kGeneration) == "0") annotations.SetString(kGeneration, "1");
    });
  });
}

// Labels that a Job took from its template are the same map in the server, and change with it.
bool SharesTemplateLabels(const doc::Value& metadata, const doc::Value& spec) {
  const doc::Value* own = metadata.Find("labels");
  const doc::Value* tmpl = spec.Find("template");
  const doc::Value* template_metadata = tmpl == nullptr ? nullptr : tmpl->Find("metadata");
  const doc::Value* labels =
      template_metadata == nullptr ? nullptr : template_metadata->Find("labels");
  return own != nullptr && labels != nullptr && own->is_map() && labels->is_map() &&
         own->map_rep() == labels->map_rep();
}

// A Job selects its own pods by its uid, unless the user says otherwise.
void PrepareJob(Fields& fields, const ServerFacts& facts) {
  const doc::Value metadata = fields.Get("metadata");
  const std::string_view name = metadata.StringAt("name");
  const doc::Value uid = doc::MakeString(fields.arena(), facts.uid);
  const doc::Value old_spec = fields.Get("spec");
  const doc::Value* manual = old_spec.Find("manualSelector");
  if (manual != nullptr && manual->is_bool() && manual->as_bool()) return;
  const auto add_labels = [&](Fields& labels) {
    labels.Default("job-name", doc::Value::String(name));
    labels.Default("batch.kubernetes.io/job-name", doc::Value::String(name));
    labels.Default("controller-uid", uid);
    labels.Default("batch.kubernetes.io/controller-uid", uid);
  };
  if (SharesTemplateLabels(metadata, old_spec)) {
    fields.Edit("metadata", true, [&](Fields& own) { own.Edit("labels", true, add_labels); });
  }
  fields.Edit("spec", true, [&](Fields& spec) {
    spec.Edit("template", true, [&](Fields& tmpl) {
      tmpl.Edit("metadata", true, [&](Fields& template_metadata) {
        template_metadata.Edit("labels", true, add_labels);
      });
    });
    spec.Edit("selector", true, [&](Fields& selector) {
      selector.Edit("matchLabels", true, [&](Fields& labels) {
        labels.Default("batch.kubernetes.io/controller-uid", uid);
      });
    });
  });
}

// The requester is part of a signing request.
void PrepareSigningRequest(Fields& fields, const ServerFacts& facts) {
  fields.Edit("spec", true, [&](Fields& spec) {
    for (const std::string_view name : {"username", "uid", "groups", "extra"}) spec.Remove(name);
    base::Arena& arena = spec.arena();
    if (!facts.username.empty()) spec.Set("username", doc::MakeString(arena, facts.username));
    if (!facts.user_uid.empty()) spec.Set("uid", doc::MakeString(arena, facts.user_uid));
    if (facts.groups.is_list() && facts.groups.size() > 0) spec.Set("groups", facts.groups);
    if (facts.user_extra.is_map() && facts.user_extra.size() > 0) {
      spec.Set("extra", facts.user_extra);
    }
  });
}

void PrepareDefinition(Fields& fields, const ServerFacts&) { SetStoredVersions(fields); }

void PrepareService(Fields& fields, const ServerFacts& facts) {
  fields.Edit("spec", true, [&](Fields& spec) { AllocateService(spec, facts); });
}

// Secret references of a service account keep only the name.
void PrepareServiceAccount(Fields& fields, const ServerFacts&) {
  fields.EditItems("secrets", [](Fields& secret) {
    const doc::Value name = secret.Get("name");
    for (const std::string_view other :
         {"kind", "namespace", "uid", "apiVersion", "resourceVersion", "fieldPath"}) {
      secret.Remove(other);
    }
    if (!name.is_null()) secret.Set("name", name);
  });
}

constexpr Step kSteps[] = {
    {"", "Pod", PreparePod},
    {"", "Namespace", PrepareNamespace},
    {"", "Node", PrepareNode},
    {"", "PersistentVolume", PrepareVolume},
    {"", "PersistentVolumeClaim", PrepareClaim},
    {"", "Service", PrepareService},
    {"", "ServiceAccount", PrepareServiceAccount},
    {"certificates.k8s.io", "CertificateSigningRequest", PrepareSigningRequest},
    {"apiextensions.k8s.io", "CustomResourceDefinition", PrepareDefinition},
    {"apps", "DaemonSet", PrepareDaemonSet},
    {"batch", "Job", PrepareJob},
    {"coordination.k8s.io", "Lease", PrepareLease},
    {"resource.k8s.io", "ResourceSlice", PrepareSlice},
};

}  // namespace

void PrepareForCreate(Fields& fields, const schema::Kind& kind, const ServerFacts& facts) {
  for (const Step& step : kSteps) {
    if (step.kind == kind.kind && step.group == kind.group) step.prepare(fields, facts);
  }
}

void AllocateService(Fields& spec, const ServerFacts& facts) {
  const std::string_view type = spec.GetString("type");
  if (type == "ExternalName") return;
  if (spec.GetString("clusterIP").empty() && !spec.Has("clusterIPs") && !facts.cluster_ip.empty()) {
    const doc::Value wanted = spec.Get("ipFamilies");
    const bool v6 = wanted.is_list() && wanted.size() != 0 &&
                    doc::DataEqual(wanted.as_list()[0], doc::Value::String("IPv6"));
    spec.Set("clusterIP", doc::MakeString(spec.arena(), v6 ? "fd00::a" : facts.cluster_ip));
  }
  const doc::Value address = spec.Get("clusterIP");
  if (!address.is_string()) return;
  if (!spec.Has("clusterIPs")) {
    spec.Set("clusterIPs", doc::MakeList(spec.arena(), {&address, 1}));
  }
  const bool headless = address.as_string() == "None";
  const bool selects = spec.Get("selector").is_map();
  const doc::Value families[] = {doc::Value::String("IPv4"), doc::Value::String("IPv6")};
  const bool dual = headless && !selects && spec.GetString("ipFamilyPolicy") != "SingleStack";
  if (!spec.Has("ipFamilyPolicy")) {
    spec.SetString("ipFamilyPolicy", dual ? "RequireDualStack" : "SingleStack");
  }
  if (!spec.Has("ipFamilies")) {
    const std::size_t count = dual ? 2 : 1;
    const bool v6 = address.as_string().find(':') != std::string_view::npos;
    spec.Set("ipFamilies", doc::MakeList(spec.arena(), {v6 ? families + 1 : families,
                                                        v6 ? std::size_t{1} : count}));
  }
  const doc::Value allocate = spec.Get("allocateLoadBalancerNodePorts");
  const bool ports = type == "NodePort" ||
                     (type == "LoadBalancer" && !(allocate.is_bool() && !allocate.as_bool()));
  if (!ports || facts.node_port == 0) return;
  std::int64_t next = facts.node_port;
  std::set<std::int64_t> taken;
  std::map<std::int64_t, std::int64_t> by_port;  // protocols of one port share its node port
  const auto number = [](Fields& port) {
    return port.Get("port").is_int() ? port.Get("port").as_int() : 0;
  };
  spec.EditItems("ports", [&](Fields& port) {
    if (!port.Get("nodePort").is_int()) return;
    taken.insert(port.Get("nodePort").as_int());
    by_port.emplace(number(port), port.Get("nodePort").as_int());
  });
  spec.EditItems("ports", [&](Fields& port) {
    while (taken.contains(next)) ++next;
    if (port.Has("nodePort")) return;
    if (by_port.emplace(number(port), next).second) ++next;
    port.SetInt("nodePort", by_port[number(port)]);
  });
  if (type == "LoadBalancer" && spec.GetString("externalTrafficPolicy") == "Local") {
    spec.DefaultInt("healthCheckNodePort", next);
  }
}

namespace {

constexpr std::string_view kAppArmorPrefix = "container.apparmor.security.beta.kubernetes.io/";
constexpr std::string_view kLocalhostPrefix = "localhost/";

// The field that an old AppArmor annotation means; null for unknown values.
doc::Value AppArmorProfile(Workspace& workspace, std::string_view annotation) {
  Fields profile(workspace);
  if (annotation == "unconfined") {
    profile.SetString("type", "Unconfined");
  } else if (annotation == "runtime/default") {
    profile.SetString("type", "RuntimeDefault");
  } else if (annotation.starts_with(kLocalhostPrefix) &&
             annotation.size() > kLocalhostPrefix.size()) {
    profile.SetString("type", "Localhost");
    profile.SetString("localhostProfile", annotation.substr(kLocalhostPrefix.size()));
  } else {
    return doc::Value::Null();
  }
  return profile.Build();
}

bool SameProfile(const doc::Value* a, const doc::Value& b) {
  return a != nullptr && a->is_map() && a->StringAt("type") == b.StringAt("type") &&
         a->StringAt("localhostProfile") == b.StringAt("localhostProfile");
}

void CopyAppArmorAnnotation(Fields& container, const doc::Value& annotations,
                            const doc::Value* pod_profile) {
  const std::string name = std::string(kAppArmorPrefix) + std::string(container.GetString("name"));
  const doc::Value* annotation = annotations.Find(name);
  if (annotation == nullptr || !annotation->is_string()) return;
  if (container.Get("securityContext").Find("appArmorProfile") != nullptr) return;
  const doc::Value profile = AppArmorProfile(container.workspace(), annotation->as_string());
  if (profile.is_null() || SameProfile(pod_profile, profile)) return;
  container.Edit("securityContext", true,
                 [&](Fields& context) { context.Set("appArmorProfile", profile); });
}

void CopyAppArmorAnnotations(Fields& spec, const doc::Value& annotations) {
  if (!annotations.is_map() || spec.Get("os").StringAt("name") == "windows") return;
  const doc::Value context = spec.Get("securityContext");
  const doc::Value* pod_profile = context.Find("appArmorProfile");
  for (const std::string_view list : {"containers", "initContainers", "ephemeralContainers"}) {
    spec.EditItems(list, [&](Fields& container) {
      CopyAppArmorAnnotation(container, annotations, pod_profile);
    });
  }
}

// matchLabelKeys: the pod's own values of these labels become part of the selector.
void MergeLabelKeys(Fields& term, std::string_view keys_field, std::string_view op,
                    const doc::Value& labels) {
  const doc::Value keys = term.Get(keys_field);
  if (!keys.is_list() || keys.size() == 0 || !labels.is_map()) return;
  term.Edit("labelSelector", false, [&](Fields& selector) {
    std::vector<doc::Value> expressions;
    const doc::Value old = selector.Get("matchExpressions");
    if (old.is_list()) expressions.assign(old.as_list().begin(), old.as_list().end());
    const std::size_t before = expressions.size();
    for (const doc::Value& key : keys.as_list()) {
      const doc::Value* value = key.is_string() ? labels.Find(key.as_string()) : nullptr;
      if (value == nullptr) continue;
      Fields expression(selector.workspace());
      expression.Set("key", key);
      expression.SetString("operator", op);
      expression.Set("values", doc::MakeList(selector.arena(), {value, 1}));
      expressions.push_back(expression.Build());
    }
    if (expressions.size() > before) {
      selector.Set("matchExpressions", doc::MakeList(selector.arena(), expressions));
    }
  });
}

void MergeAffinityTerm(Fields& term, const doc::Value& labels) {
  MergeLabelKeys(term, "matchLabelKeys", "In", labels);
  MergeLabelKeys(term, "mismatchLabelKeys", "NotIn", labels);
}

void MergeAllLabelKeys(Fields& spec, const doc::Value& labels) {
  spec.EditItems("topologySpreadConstraints", [&](Fields& constraint) {
    MergeLabelKeys(constraint, "matchLabelKeys", "In", labels);
  });
  spec.Edit("affinity", false, [&](Fields& affinity) {
    for (const std::string_view kind : {"podAffinity", "podAntiAffinity"}) {
      affinity.Edit(kind, false, [&](Fields& terms) {
        terms.EditItems("requiredDuringSchedulingIgnoredDuringExecution",
                        [&](Fields& term) { MergeAffinityTerm(term, labels); });
        terms.EditItems("preferredDuringSchedulingIgnoredDuringExecution", [&](Fields& weighted) {
          weighted.Edit("podAffinityTerm", false,
                        [&](Fields& term) { MergeAffinityTerm(term, labels); });
        });
      });
    }
  });
}

void AddSchedulingGate(Fields& status, const ServerFacts& facts) {
  Fields condition(status.workspace());
  condition.SetString("type", "PodScheduled");
  condition.SetString("status", "False");
  condition.Set("lastProbeTime", doc::Value::Null());
  condition.Set("lastTransitionTime",
                facts.creation_timestamp.empty()
                    ? doc::Value::Null()
                    : doc::MakeString(status.arena(), facts.creation_timestamp));
  condition.SetString("reason", "SchedulingGated");
  condition.SetString("message", "Scheduling is blocked due to non-empty scheduling gates");
  const doc::Value built = condition.Build();
  status.Set("conditions", doc::MakeList(status.arena(), {&built, 1}));
}

}  // namespace

void PreparePod(Fields& fields, const ServerFacts& facts) {
  const doc::Value metadata = fields.Get("metadata");
  const doc::Value* labels = metadata.Find("labels");
  const doc::Value* annotations = metadata.Find("annotations");
  const doc::Value none = doc::Value::Null();
  fields.Edit("spec", false, [&](Fields& spec) {
    MergeAllLabelKeys(spec, labels == nullptr ? none : *labels);
    CopyAppArmorAnnotations(spec, annotations == nullptr ? none : *annotations);
    CompletePodResources(spec);
  });
  const doc::Value spec = fields.Get("spec");
  const doc::Value* gates = spec.Find("schedulingGates");
  fields.Edit("status", true, [&](Fields& status) {
    status.SetString("phase", "Pending");
    status.SetString("qosClass", QualityClass(spec));
    if (gates != nullptr && gates->is_list() && gates->size() > 0) AddSchedulingGate(status, facts);
  });
}

}  // namespace portcullis::apiserver
