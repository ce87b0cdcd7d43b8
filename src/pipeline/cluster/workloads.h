#ifndef PORTCULLIS_PIPELINE_CLUSTER_WORKLOADS_H_
#define PORTCULLIS_PIPELINE_CLUSTER_WORKLOADS_H_

// What Kubernetes' controllers would submit to create the next Pod of a workload.
// tests/e2e/commands/rollouts.py compares that with the real controllers. Pure functions.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::pipeline {

struct WorkloadKind {
  std::string_view api_version;
  std::string_view kind;
  std::string_view controller;  // the service account in kube-system that creates its Pods or Jobs
};
inline constexpr WorkloadKind kWorkloadKinds[] = {
    {"apps/v1", "Deployment", "replicaset-controller"},
    {"apps/v1", "ReplicaSet", "replicaset-controller"},
    {"apps/v1", "StatefulSet", "statefulset-controller"},
    {"apps/v1", "DaemonSet", "daemon-set-controller"},
    {"batch/v1", "CronJob", "cronjob-controller"},
    {"batch/v1", "Job", "job-controller"},
    {"v1", "ReplicationController", "replication-controller"},
};

// Stands for the end of a generated name. Kubernetes draws no vowels, and policies rely on that.
inline constexpr std::string_view kDrawnSuffix = "bcdfg";

bool IsWorkload(const doc::Value& object);

struct Replacement {
  doc::Value object;  // without defaults
  doc::Value user_info;
};

// The next Pod of a workload; for a CronJob also its next Job. Nothing if the workload is scaled to
// zero, suspended, finished or being deleted, or if a Deployment or CronJob stands for it.
std::vector<Replacement> ReplacementsOf(const doc::Value& workload, base::Arena& arena);
// One step of that: the Job of a CronJob, or the Pod of another workload, whoever owns it.
std::optional<Replacement> NextObjectOf(const doc::Value& workload, base::Arena& arena);

// Where a workload has the template of its Pods or Jobs. `created_kind` is "Pod" or "Job".
doc::Path TemplatePathOf(const doc::Value& workload, std::string_view created_kind);

// Kind/namespace/name of the controller of a Pod that has not finished; empty for other objects.
std::string ControllerOfRunningPod(const doc::Value& object);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CLUSTER_WORKLOADS_H_
