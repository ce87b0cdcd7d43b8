#ifndef PORTCULLIS_PIPELINE_CLUSTER_WORKLOADS_H_
#define PORTCULLIS_PIPELINE_CLUSTER_WORKLOADS_H_

// Builds the objects that Kubernetes' controllers would submit to create the next Pod of a
// workload. tests/e2e/commands/rollouts.py compares them with those of the real controllers. The
// functions have no side effects.

#include <optional>
#include <string>
#include <string_view>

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

// Stands for the random suffix of a generated name. Kubernetes uses no vowels in such suffixes, and
// policies rely on that.
inline constexpr std::string_view kDrawnSuffix = "bcdfg";

bool IsWorkload(const doc::Value& object);

struct Replacement {
  doc::Value object;  // the Pod or Job, before defaulting
  doc::Value user_info;
};

// Returns the next Job of a CronJob, or the next Pod of any other workload, even if the workload is
// scaled to zero, paused or suspended. Returns nullopt if the workload is finished or being
// deleted, or if another workload, such as a Deployment, controls it.
std::optional<Replacement> FirstObjectOf(const doc::Value& workload, base::Arena& arena);
// Works like FirstObjectOf, but ignores the workload's owner. It gives the Pod of a CronJob's Job.
std::optional<Replacement> NextObjectOf(const doc::Value& workload, base::Arena& arena);

// Returns the path of the workload's template for Pods or Jobs. `created_kind` is "Pod" or "Job".
doc::Path TemplatePathOf(const doc::Value& workload, std::string_view created_kind);

// Returns KIND/NAMESPACE/NAME of the controller of a Pod that has not finished. Returns an empty
// string for other objects.
std::string ControllerOfRunningPod(const doc::Value& object);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CLUSTER_WORKLOADS_H_
