#ifndef PORTCULLIS_PIPELINE_SESSION_STORED_ROLLOUTS_H_
#define PORTCULLIS_PIPELINE_SESSION_STORED_ROLLOUTS_H_

// Tries the next Job and Pod of each stored workload, so that a scan names the workloads that a
// policy stops, or will stop once it is enforced (docs/scan.md). Not thread-safe.

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "background/evaluator.h"
#include "pipeline/cluster/next_pods.h"

namespace portcullis::pipeline {

// Receives what a scan finds out about the next Pods.
struct NextPodObserver {
  // Gets each result of a policy for a Job or Pod, with the mask for the Secrets that it may quote.
  std::function<void(const policy::ResultRow&, const input::SecretMask&)> on_result;
  // Gets a warning for each workload and each policy that its Job or Pod fails.
  std::function<void(const policy::PolicyInfo&, const base::Error&)> on_warning;
};

class StoredRollouts {
 public:
  // All arguments are borrowed.
  StoredRollouts(const Options& options, LiveCluster& cluster, const NextPodObserver& observer);

  // Tries the next Job and Pod, if `workload` has any. `reported` holds the workload's own results.
  // A policy that has a finding among them gets no warning.
  void Try(const background::ApiResource& resource, const doc::Value& workload,
           std::span<const policy::ResultRow> reported);
  // Reads and tries the workloads whose kinds are not among the `scanned` ones.
  void TryOtherKinds(const std::vector<background::ResourcePtr>& scanned);

 private:
  bool Judges(const background::PolicyEntry& policy) const;
  std::optional<engine::Answer> Evaluate(const match::AdmissionRequest& request, engine::Part part);
  // Returns true if the result stops the request, or will once its policy is enforced.
  bool Stops(const policy::ResultRow& row, const match::AdmissionRequest& request);
  base::Error WarningFor(const policy::ResultRow& row, std::string_view created_kind);

  const Options& options_;
  LiveCluster& cluster_;
  const NextPodObserver& observer_;
  NextPods next_pods_;
  background::Evaluator evaluator_;
  bool has_mutations_ = false;
  bool sees_pods_ = false;  // a judging policy matches Pods or Jobs
  // The workload that is being tried, and its resource.
  doc::Value workload_;
  const background::ApiResource* resource_ = nullptr;
  base::Arena arena_;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_STORED_ROLLOUTS_H_
