#ifndef PORTCULLIS_PIPELINE_SESSION_ROLLOUT_H_
#define PORTCULLIS_PIPELINE_SESSION_ROLLOUT_H_

// Evaluates the requests that Kubernetes' controllers send once a workload is stored: the creation
// of a Pod, and for a CronJob first that of a Job (docs/workloads.md). The results live in the
// arena. Thread-safe as long as each thread has its own arena and providers.

#include <functional>
#include <span>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "engine/evaluate.h"
#include "input/document.h"
#include "lookup/task_runner.h"
#include "world/policy_sources.h"

namespace portcullis::pipeline {

struct RolloutOptions {
  // The caller sets `providers`, and may set `only`, `first_validation`, `observer` and `silences`.
  engine::Options engine;
  // The caller only warns. So it needs no rows but the rejections, and none of those that may be
  // due to a missing input, such as a Namespace or the answer of a registry. Otherwise the Pod is
  // judged like one that the user wrote.
  bool is_advice = false;
  bool validates = false;                // as the API server does
  bool checks_pod_security = false;      // by the labels of the Namespace
  lookup::TaskRunner* runner = nullptr;  // behind `providers`; null if they contact nothing
};

// One request of a controller. The paths of its rows lead into `object`.
struct Creation {
  doc::Value object;                          // the Pod or Job, after its mutations
  std::vector<policy::ResultRow> rows;        // all that the policies say
  std::vector<policy::ResultRow> rejections;  // why the request fails; empty if it succeeds
  std::vector<policy::ResultRow> approvals;   // passes and skips of checks that could reject it
  bool has_outage = false;                    // a registry or a service gave no answer
};

// The user's policies that may deny or mutate a Pod or Job that is created. Advice needs no others.
std::unordered_set<const policy::PolicyInfo*> PoliciesThatDecideRollouts(
    const engine::Snapshot& snapshot, const world::PolicySources& sources);

// False if the object is no workload, or is scaled to zero, paused, suspended or owned by another.
bool StartsPods(const doc::Value& workload, base::Arena& arena);

// Calls `take` for each request. Advice ends with the first that is rejected. `workload` is the
// object after its own mutations. It does nothing for an object that starts no Pods.
void FollowRollout(const engine::Snapshot& snapshot, const doc::Value& workload,
                   const RolloutOptions& options, base::Arena& arena,
                   const std::function<void(const Creation&)>& take);

// Why the built-in plug-ins refuse the Pod of a request, which is as engine::RequestOf gives it, or
// what the mutations make of it. Only the classes, LimitRanges and quotas in `objects` count.
std::vector<validation::FieldError> PluginRefusals(const engine::Snapshot& snapshot,
                                                   match::AdmissionRequest request,
                                                   const doc::Value& mutated,
                                                   const provider::Params* objects,
                                                   base::Arena& arena);

// Turns a row about `created` into one about the `manifest` of its workload. Its path then leads
// into the template, and its report::CreatedKindOf is Pod or Job.
policy::ResultRow AsRowOfWorkload(policy::ResultRow row, const doc::Value& created,
                                  const doc::Value& manifest, base::Arena& arena);

// The one warning about a workload. `rejections` come from AsRowOfWorkload, and are not empty.
base::Error RejectedPodsWarning(const input::Document& workload, std::string_view name,
                                std::span<const policy::ResultRow> rejections);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_ROLLOUT_H_
