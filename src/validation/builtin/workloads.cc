// The API server's validation rules for Deployments, ReplicaSets, StatefulSets, DaemonSets,
// ReplicationControllers and PodDisruptionBudgets. Most functions are named after what they check,
// and the rule tables below (see rules.h) apply them to fields.

#include "doc/edit.h"
#include "go/text.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

void LongRunningPodTemplate(const Node& spec, std::string_view controller) {
  const Node pod = spec["template"]["spec"];
  if (pod["restartPolicy"] != "Always") pod["restartPolicy"].NotSupported("Always");
  if (const Node deadline = pod["activeDeadlineSeconds"])
    deadline.Forbidden(Cat("activeDeadlineSeconds in ", controller, " is not Supported"));
}

// Checks the selector and Pod template of a Deployment, ReplicaSet, StatefulSet or DaemonSet.
void Workload(const Node& object) {
  const Node kind = object["kind"];
  const Node spec = object["spec"];
  const Node selector = spec["selector"];
  const bool replicas = kind == "Deployment" || kind == "ReplicaSet";
  Selector(selector);
  if (!selector.HasErrors()) {
    TemplateMatches(selector, spec["template"]);
  } else if (kind != "DaemonSet") {
    selector.Invalid(replicas ? "invalid label selector" : "");
  }
  if (!selector && kind != "DaemonSet") selector.Required();
  if (selector && selector.IsEmpty())
    selector.Invalid("empty selector is invalid for " +
                     go::ToLower(replicas ? "Deployment" : kind.Text()));
  LongRunningPodTemplate(spec, replicas ? "ReplicaSet" : kind.Text());
}

void ReplicationController(const Node& spec) {
  if (!spec["template"]) return;
  if (const Node labels = spec["selector"]) {
    TemplateMatches(labels.With(doc::WithEntry(spec.context().arena, doc::Value::EmptyMap(),
                                               "matchLabels", labels.value())),
                    spec["template"]);
  }
  LongRunningPodTemplate(spec, "ReplicationController");
}

void ProgressDeadline(const Node& spec) {
  const Node deadline = spec["progressDeadlineSeconds"];
  if (deadline.Int() <= spec["minReadySeconds"].Int())
    deadline.Invalid("must be greater than minReadySeconds");
}

void DeploymentStrategy(const Node& strategy) {
  if (strategy["type"] == "Recreate")
    return ForbidFields(strategy, "rollingUpdate",
                        "may not be specified when strategy `type` is 'Recreate'");
  if (strategy["type"] != "RollingUpdate")
    return strategy["type"].Unnamed().NotSupported("Recreate RollingUpdate");
  const Node unavailable = strategy["rollingUpdate"]["maxUnavailable"];
  if (NumberOrPercent(unavailable) == 0 &&
      NumberOrPercent(strategy["rollingUpdate"]["maxSurge"]) == 0)
    unavailable.Invalid("may not be 0 when `maxSurge` is 0");
}

void DaemonSetStrategy(const Node& strategy) {
  if (strategy["type"] == "OnDelete") return;
  if (strategy["type"] != "RollingUpdate")
    return strategy["type"].Unnamed().NotSupported("RollingUpdate OnDelete");
  const Node unavailable = strategy["rollingUpdate"]["maxUnavailable"];
  const Node surge = strategy["rollingUpdate"]["maxSurge"];
  CountOrPercentUpTo100(unavailable);
  CountOrPercentUpTo100(surge);
  const bool surges = NumberOrPercent(surge) != 0;
  if (surges != (NumberOrPercent(unavailable) != 0)) return;
  if (surges) return surge.Invalid("may not be set when maxUnavailable is non-zero");
  unavailable.Required("cannot be 0 when maxSurge is 0");
}

void StatefulSetStrategy(const Node& strategy) {
  const Node type = strategy["type"];
  const Node rolling = strategy["rollingUpdate"];
  const bool can_recreate = !schema::TargetLacks("StatefulSetRecreateStrategy");
  if (type == "OnDelete" || (type == "Recreate" && can_recreate)) {
    if (rolling) rolling.Invalid("only allowed for updateStrategy 'RollingUpdate'");
  } else if (type != "RollingUpdate") {
    type.Unnamed().Invalid(can_recreate ? "must be 'RollingUpdate', 'OnDelete', or 'Recreate'"
                                        : "must be 'RollingUpdate' or 'OnDelete'");
  }
  if (const Node most = rolling["maxUnavailable"]; most && NumberOrPercent(most) == 0)
    most.Invalid("cannot be 0");
}

void PodManagement(const Node& policy) {
  if (policy != "OrderedReady" && policy != "Parallel")
    policy.Invalid("must be 'OrderedReady' or 'Parallel'");
}

// Rewrites the paths of the errors in `volume` so that they start with
// spec.template.spec.volumes[`number`].
void Renumber(const Node& volume, std::size_t number) {
  if (!volume.HasErrors()) return;
  const std::string source = doc::RenderPath(volume.SourcePath());
  const std::size_t prefix = volume.FieldPath().size();
  for (FieldError& error : volume.context().errors) {
    if (error.source.starts_with(source))
      error.field = volume.context().arena.CopyString(
          Cat("spec.template.spec.volumes[", number, "]", error.field.substr(prefix)));
  }
}

// Adjusts a StatefulSet's errors, because the API server validates the Pod that the controller will
// create. The controller sets that Pod's hostname and subdomain. It also adds a volume for each
// claim template, which comes before the other volumes and replaces any volume of the same name.
void StatefulPod(const Node& spec) {
  const Node pod = spec["template"]["spec"];
  if (schema::TargetKubernetes() < 34) {
    // Before Kubernetes 1.34, the API server does not validate the claim templates or most of the
    // Pod spec.
    spec["volumeClaimTemplates"].DropErrors();
    std::erase_if(spec.context().errors, [](const FieldError& error) {
      return error.source.starts_with("spec.template.spec") &&
             !IsOneOf(error.source,
                      "spec.template.spec.restartPolicy spec.template.spec.activeDeadlineSeconds");
    });
    return;
  }
  pod["hostname"].DropErrors();
  pod["subdomain"].DropErrors();
  NameSet claims;
  for (const Node& claim : spec["volumeClaimTemplates"].Each()) {
    const Node metadata = claim["metadata"];
    const Node name = metadata["name"];
    if (!claims.insert(name.Text()).second) continue;
    if (name) {
      DnsLabel(name);
    } else {
      name.Required();
      metadata["persistentVolumeClaim"]["claimName"].Required();
    }
    Renumber(metadata, claims.size() - 1);
  }
  std::size_t number = claims.size();
  for (const Node& volume : pod["volumes"].Each()) {
    if (claims.contains(volume["name"].Text())) {
      volume.DropErrors();
    } else {
      Renumber(volume, number++);
    }
  }
}

void DisruptionBudget(const Node& spec) {
  if (spec.CountSet("minAvailable maxUnavailable") == 2)
    spec.Invalid("minAvailable and maxUnavailable cannot be both set");
}

constexpr Rule kWorkloadRows[] = {
    {"Deployment ReplicaSet StatefulSet DaemonSet", Workload},
    {"Deployment ReplicaSet", PodGroupAnnotations},
    {"DeploymentSpec", "replicas minReadySeconds revisionHistoryLimit progressDeadlineSeconds",
     kIfSet, NonNegative},
    {"DeploymentSpec", ProgressDeadline},
    {"DeploymentStrategy", DeploymentStrategy},
    {"RollingUpdateDeployment", "maxSurge", kIfSet, CountOrPercent},
    {"RollingUpdateDeployment RollingUpdateStatefulSetStrategy", "maxUnavailable", kIfSet,
     CountOrPercentUpTo100},
    {"ReplicaSetSpec StatefulSetSpec", "replicas minReadySeconds", kIfSet, NonNegative},
    {"DaemonSetSpec", "minReadySeconds revisionHistoryLimit", kIfSet, NonNegative},
    {"DaemonSetUpdateStrategy", DaemonSetStrategy},
    {"StatefulSetSpec", "serviceName", kIfFilled,
     [](const Node& name) {
       if (schema::TargetKubernetes() >= 33) DnsLabel(name);
     }},
    {"StatefulSetSpec", "podManagementPolicy", kRequired, PodManagement},
    {"StatefulSetSpec", StatefulPod},
    {"StatefulSetUpdateStrategy", StatefulSetStrategy},
    {"RollingUpdateStatefulSetStrategy", "partition", kIfSet, NonNegative},
    {"StatefulSetOrdinals", "start", kIfSet, NonNegative},
    {"StatefulSetPersistentVolumeClaimRetentionPolicy", "whenDeleted whenScaled", kAlways,
     "Retain Delete"},
};

constexpr Rule kControllerRows[] = {
    {"ReplicationControllerSpec", "replicas minReadySeconds", kIfSet, NonNegative},
    {"ReplicationControllerSpec", "selector template", kRequired},
    {"ReplicationControllerSpec", ReplicationController},
};

constexpr Rule kDisruptionRows[] = {
    {"PodDisruptionBudgetSpec", "minAvailable maxUnavailable", kIfSet, CountOrPercentUpTo100},
    {"PodDisruptionBudgetSpec", "selector", kIfSet, Selector},
    {"PodDisruptionBudgetSpec", "unhealthyPodEvictionPolicy", kIfSet,
     "AlwaysAllow IfHealthyBudget"},
    {"PodDisruptionBudgetSpec", DisruptionBudget},
};

}  // namespace

constinit const RuleTable kWorkloadRules{"apps.v1", kWorkloadRows};
constinit const RuleTable kControllerRules{"core.v1", kControllerRows};
constinit const RuleTable kDisruptionRules{"policy.v1", kDisruptionRows};

void PodGroupAnnotations(const Node& owner) {
  if (schema::TargetKubernetes() < 38) return;
  const Node annotations = owner["metadata"]["annotations"];
  const Node workload = annotations.Key("scheduling.k8s.io/workload-name");
  const Node group = annotations.Key("scheduling.k8s.io/group-template-name");
  if ((!workload && !group) || (workload.IsUnchanged() && group.IsUnchanged())) return;
  for (const Node& annotation : {workload, group}) {
    if (annotation.IsEmpty())
      annotation.Required(Cat("must be set to a non-empty value when ", workload.name(), " or ",
                              group.name(), " is set"));
  }
}

void TemplateMatches(const Node& selector, const Node& pod_template) {
  const Node labels = pod_template["metadata"]["labels"];
  if (!Selects(selector, labels))
    labels.Report(Reason::kInvalid, labels ? labels.Shown() : "null",
                  "`selector` does not match template `labels`");
}

}  // namespace portcullis::validation
