#include <string>

#include "apiserver/defaulting/rules.h"
#include "schema/version_table.h"

namespace portcullis::apiserver {

namespace {

constexpr std::string_view kTemplateGeneration = "deprecated.daemonset.template.generation";

// Settings of another strategy than the chosen one are kept, with zeros.
void FillZeros(Fields& fields) {
  fields.Edit("rollingUpdate", false, [](Fields& update) {
    update.DefaultInt("maxUnavailable", 0);
    update.DefaultInt("maxSurge", 0);
  });
}

void DefaultDeploymentStrategy(Fields& fields) {
  fields.DefaultString("type", "RollingUpdate");
  if (fields.GetString("type") == "RollingUpdate") {
    fields.Edit("rollingUpdate", true, [](Fields& update) {
      update.DefaultString("maxUnavailable", "25%");
      update.DefaultString("maxSurge", "25%");
    });
  }
  FillZeros(fields);
}

void DefaultDaemonSetStrategy(Fields& fields) {
  fields.DefaultString("type", "RollingUpdate");
  if (fields.GetString("type") == "RollingUpdate") {
    fields.Edit("rollingUpdate", true, [](Fields& update) {
      update.DefaultInt("maxUnavailable", 1);
      update.DefaultInt("maxSurge", 0);
    });
  }
  FillZeros(fields);
}

// With a written type, no rollingUpdate is invented.
void DefaultStatefulSetStrategy(Fields& fields) {
  const bool untyped = !fields.Has("type");
  fields.DefaultString("type", "RollingUpdate");
  const bool rolling = fields.GetString("type") == "RollingUpdate";
  if (!(rolling && untyped) && !fields.Has("rollingUpdate")) return;
  fields.Edit("rollingUpdate", true, [&](Fields& update) {
    update.DefaultInt("partition", 0);
    if (rolling && !schema::TargetLacks("MaxUnavailableStatefulSet"))
      update.DefaultInt("maxUnavailable", 1);
  });
}

void DefaultRetention(Fields& fields) {
  fields.Edit("persistentVolumeClaimRetentionPolicy", true, [](Fields& policy) {
    policy.DefaultString("whenDeleted", "Retain");
    policy.DefaultString("whenScaled", "Retain");
  });
}

// Claim templates are whole objects and say so.
void TypeClaimTemplates(Fields& fields) {
  fields.EditItems("volumeClaimTemplates", [](Fields& claim) {
    claim.SetString("apiVersion", "v1");
    claim.SetString("kind", "PersistentVolumeClaim");
  });
}

// The template generation of the old API lives in an annotation.
void AnnotateTemplateGeneration(Fields& fields) {
  fields.Edit("metadata", true, [](Fields& metadata) {
    metadata.Edit("annotations", true,
                  [](Fields& annotations) { annotations.DefaultString(kTemplateGeneration, "0"); });
  });
}

constexpr LiteralRule kAppsLiterals[] = {
    {"apps.v1.DeploymentSpec", "replicas", "1"},
    {"apps.v1.DeploymentSpec", "revisionHistoryLimit", "10"},
    {"apps.v1.DeploymentSpec", "progressDeadlineSeconds", "600"},
    {"apps.v1.DaemonSetSpec", "revisionHistoryLimit", "10"},
    {"apps.v1.StatefulSetSpec", "podManagementPolicy", "\"OrderedReady\""},
    {"apps.v1.StatefulSetSpec", "replicas", "1"},
    {"apps.v1.StatefulSetSpec", "revisionHistoryLimit", "10"},
    {"apps.v1.ReplicaSetSpec", "replicas", "1"},
};

constexpr HookRule kAppsHooks[] = {
    {"apps.v1.DeploymentStrategy", DefaultDeploymentStrategy},
    {"apps.v1.DaemonSetUpdateStrategy", DefaultDaemonSetStrategy},
    {"apps.v1.DaemonSet", AnnotateTemplateGeneration},
    {"apps.v1.StatefulSetUpdateStrategy", DefaultStatefulSetStrategy},
    {"apps.v1.StatefulSetSpec", DefaultRetention},
    {"apps.v1.StatefulSetSpec", TypeClaimTemplates},
};

}  // namespace

RuleGroup AppsRules() { return {kAppsLiterals, kAppsHooks}; }

namespace {

constexpr std::int64_t kMaxInt32 = 2147483647;

void DefaultJobSpec(Fields& spec) {
  if (!spec.Has("completions") && !spec.Has("parallelism")) spec.SetInt("completions", 1);
  spec.DefaultInt("parallelism", 1);
  spec.DefaultInt("backoffLimit", spec.Has("backoffLimitPerIndex") ? kMaxInt32 : 6);
  spec.DefaultString("completionMode", "NonIndexed");
  spec.DefaultBool("suspend", false);
  spec.DefaultString("podReplacementPolicy",
                     spec.Has("podFailurePolicy") ? "Failed" : "TerminatingOrFailed");
  spec.DefaultBool("manualSelector", false);
}

// Of a Job, not of a CronJob's template.
void DefaultJob(Fields& fields) {
  fields.Edit("spec", true, DefaultJobSpec);
  const doc::Value spec = fields.Get("spec");
  const doc::Value* tmpl = spec.Find("template");
  const doc::Value* metadata = tmpl == nullptr ? nullptr : tmpl->Find("metadata");
  const doc::Value* labels = metadata == nullptr ? nullptr : metadata->Find("labels");
  if (labels == nullptr || !labels->is_map()) return;
  fields.Edit("metadata", true, [&](Fields& edited) { edited.Default("labels", *labels); });
}

constexpr LiteralRule kBatchLiterals[] = {
    {"batch.v1.CronJobSpec", "concurrencyPolicy", "\"Allow\""},
    {"batch.v1.CronJobSpec", "suspend", "false"},
    {"batch.v1.CronJobSpec", "successfulJobsHistoryLimit", "3"},
    {"batch.v1.CronJobSpec", "failedJobsHistoryLimit", "1"},
    {"batch.v1.PodFailurePolicyOnPodConditionsPattern", "status", "\"True\""},
};

constexpr HookRule kBatchHooks[] = {
    {"batch.v1.Job", DefaultJob},
};

}  // namespace

RuleGroup BatchRules() { return {kBatchLiterals, kBatchHooks}; }

namespace {

doc::Value Policy(Fields& fields, std::string_view type, std::int64_t value) {
  Fields policy(fields.workspace());
  policy.SetString("type", type);
  policy.SetInt("value", value);
  policy.SetInt("periodSeconds", 15);
  return policy.Build();
}

void DefaultScaleUp(Fields& rules) {
  rules.DefaultInt("stabilizationWindowSeconds", 0);
  rules.DefaultString("selectPolicy", "Max");
  if (rules.TakeWritten("policies")) return;
  const doc::Value policies[] = {Policy(rules, "Pods", 4), Policy(rules, "Percent", 100)};
  rules.Set("policies", doc::MakeList(rules.arena(), policies));
}

void DefaultScaleDown(Fields& rules) {
  rules.DefaultString("selectPolicy", "Max");
  if (rules.TakeWritten("policies")) return;
  const doc::Value policy = Policy(rules, "Percent", 100);
  rules.Set("policies", doc::MakeList(rules.arena(), {&policy, 1}));
}

void DefaultMetrics(Fields& spec) {
  if (spec.Has("metrics")) return;
  Fields target(spec.workspace());
  target.SetString("type", "Utilization");
  target.SetInt("averageUtilization", 80);
  const doc::Value built_target = target.Build();
  Fields resource(spec.workspace());
  resource.SetString("name", "cpu");
  resource.Set("target", built_target);
  const doc::Value built_resource = resource.Build();
  Fields metric(spec.workspace());
  metric.SetString("type", "Resource");
  metric.Set("resource", built_resource);
  const doc::Value built = metric.Build();
  spec.Set("metrics", doc::MakeList(spec.arena(), {&built, 1}));
}

void DefaultBehaviour(Fields& spec) {
  spec.Edit("behavior", false, [](Fields& behavior) {
    behavior.Edit("scaleUp", true, DefaultScaleUp);
    behavior.Edit("scaleDown", true, DefaultScaleDown);
  });
}

// Version 1 keeps what it cannot say in annotations; without those, CPU has a default target.
void DefaultCpuTarget(Fields& fields) {
  const doc::Value metadata = fields.Get("metadata");
  const doc::Value* annotations = metadata.Find("annotations");
  if (annotations != nullptr &&
      annotations->Find("autoscaling.alpha.kubernetes.io/metrics") != nullptr) {
    return;
  }
  fields.Edit("spec", true,
              [](Fields& spec) { spec.DefaultInt("targetCPUUtilizationPercentage", 80); });
}

// The measured CPU of version 1 is the current metric of an annotation, too.
void AnnotateCurrentCpu(Fields& fields) {
  const doc::Value status = fields.Get("status");
  const doc::Value* percentage = status.Find("currentCPUUtilizationPercentage");
  if (percentage == nullptr || !percentage->is_int()) return;
  const std::string text =
      "[{\"type\":\"Resource\",\"resource\":{\"name\":\"cpu\",\"currentAverageUtilization\":" +
      std::to_string(percentage->as_int()) + ",\"currentAverageValue\":\"0\"}}]";
  fields.Edit("metadata", true, [&](Fields& metadata) {
    metadata.Edit("annotations", true, [&](Fields& annotations) {
      annotations.Set("autoscaling.alpha.kubernetes.io/current-metrics",
                      doc::MakeString(annotations.arena(), text));
    });
  });
}

constexpr LiteralRule kAutoscalingLiterals[] = {
    {"autoscaling.v1.HorizontalPodAutoscalerSpec", "minReplicas", "1"},
    {"autoscaling.v2.HorizontalPodAutoscalerSpec", "minReplicas", "1"},
};

constexpr HookRule kAutoscalingHooks[] = {
    {"autoscaling.v1.HorizontalPodAutoscaler", DefaultCpuTarget},
    {"autoscaling.v1.HorizontalPodAutoscaler", AnnotateCurrentCpu},
    {"autoscaling.v2.HorizontalPodAutoscalerSpec", DefaultMetrics},
    {"autoscaling.v2.HorizontalPodAutoscalerSpec", DefaultBehaviour},
    {"autoscaling.v2.HPAScalingRules", nullptr, "policies"},  // DefaultBehaviour looks at them
};

}  // namespace

RuleGroup AutoscalingRules() { return {kAutoscalingLiterals, kAutoscalingHooks}; }

namespace {

void DefaultSubjectGroup(Fields& fields) {
  if (!fields.GetString("apiGroup").empty()) return;
  const std::string_view kind = fields.GetString("kind");
  if (kind == "User" || kind == "Group") {
    fields.SetString("apiGroup", "rbac.authorization.k8s.io");
  }
}

constexpr LiteralRule kPolicyLiterals[] = {
    {"rbac.v1.RoleRef", "apiGroup", "\"rbac.authorization.k8s.io\""},
    {"authentication.v1.TokenRequestSpec", "expirationSeconds", "3600"},
    {"scheduling.v1.PriorityClass", "preemptionPolicy", "\"PreemptLowerPriority\""},
    {"flowcontrol.v1.FlowSchemaSpec", "matchingPrecedence", "1000"},
    {"flowcontrol.v1.ExemptPriorityLevelConfiguration", "nominalConcurrencyShares", "0"},
    {"flowcontrol.v1.ExemptPriorityLevelConfiguration", "lendablePercent", "0"},
    {"flowcontrol.v1.LimitedPriorityLevelConfiguration", "nominalConcurrencyShares", "30"},
    {"flowcontrol.v1.LimitedPriorityLevelConfiguration", "lendablePercent", "0"},
    {"flowcontrol.v1.QueuingConfiguration", "handSize", "8"},
    {"flowcontrol.v1.QueuingConfiguration", "queues", "64"},
    {"flowcontrol.v1.QueuingConfiguration", "queueLengthLimit", "50"},
};

constexpr HookRule kPolicyHooks[] = {
    {"rbac.v1.Subject", DefaultSubjectGroup},
};

}  // namespace

RuleGroup PolicyRules() { return {kPolicyLiterals, kPolicyHooks}; }

}  // namespace portcullis::apiserver
