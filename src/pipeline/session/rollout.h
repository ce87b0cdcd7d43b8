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
  // If true, the caller only warns. It then gets only rejections, and none that may be due to a
  // missing input, such as a Namespace or a registry's answer. If false, the Pod is judged like a
  // Pod that the user wrote.
  bool is_advice = false;
  bool validates = false;            // run the API server's validation
  bool checks_pod_security = false;  // enforce the Namespace's Pod Security labels
  // Runs the network requests of `providers`. It is null if they make none.
  lookup::TaskRunner* runner = nullptr;
};

// The result of one create request of a controller. The field paths in its rows refer to `object`.
struct Creation {
  doc::Value object;                          // the Pod or Job, after its mutations
  std::vector<policy::ResultRow> rows;        // all results of the policies
  std::vector<policy::ResultRow> rejections;  // why the request fails; empty if it succeeds
  std::vector<policy::ResultRow> others;      // validations that pass, skip, or fail only an audit
  bool has_outage = false;                    // a registry or a service gave no answer
};

// Returns the user's policies that may deny or mutate a new Pod or Job. With `is_advice`, no other
// policies are needed.
std::unordered_set<const policy::PolicyInfo*> PoliciesThatDecideRollouts(
    const engine::Snapshot& snapshot, const world::PolicySources& sources);

// Calls `take` for each request that the controllers would send. With `is_advice`, it stops after
// the first rejected request, and before a request for which a policy lacks an input. `workload` is
// the object after its own mutations. Does nothing for an object that starts no Pods.
void FollowRollout(const engine::Snapshot& snapshot, const doc::Value& workload,
                   const RolloutOptions& options, base::Arena& arena,
                   const std::function<void(const Creation&)>& take);

// Returns why the built-in admission plugins reject the Pod in `request`, or its `mutated` form.
// `request` must come from engine::RequestOf. Only the classes, LimitRanges and quotas in `objects`
// are considered.
std::vector<validation::FieldError> PluginRefusals(const engine::Snapshot& snapshot,
                                                   match::AdmissionRequest request,
                                                   const doc::Value& mutated,
                                                   const provider::Params* objects,
                                                   base::Arena& arena);

// Turns a row about `created` into one about the `manifest` of its workload. Its path then leads
// into the template, and its report::CreatedKindOf is Pod or Job.
policy::ResultRow AsRowOfWorkload(policy::ResultRow row, const doc::Value& created,
                                  const doc::Value& manifest, base::Arena& arena);

// Returns the single warning that a workload's Pods would be rejected. `rejections` must come from
// AsRowOfWorkload, and must not be empty.
base::Error RejectedPodsWarning(const input::Document& workload, std::string_view name,
                                std::span<const policy::ResultRow> rejections);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_ROLLOUT_H_
