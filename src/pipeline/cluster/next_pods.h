#ifndef PORTCULLIS_PIPELINE_CLUSTER_NEXT_PODS_H_
#define PORTCULLIS_PIPELINE_CLUSTER_NEXT_PODS_H_

// Makes and evaluates the requests with which the controllers would create the next Job or Pod of a
// stored workload, for `scan` and `diff --cluster`. It only reads the cluster. Not thread-safe.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/evaluate.h"
#include "pipeline/cluster/live_cluster.h"
#include "pipeline/cluster/workloads.h"

namespace portcullis::pipeline {

bool HasPodsOrJobs(const std::vector<background::ResourcePtr>& kinds);
// Returns the cluster's kinds of workloads, except those in `known`.
std::vector<background::ResourcePtr> WorkloadKindsBesides(
    LiveCluster& cluster, const std::vector<background::ResourcePtr>& known);

class NextPods final : private provider::Params {
 public:
  // `cluster` is borrowed. `now_ns` is the time of the requests.
  NextPods(LiveCluster& cluster, std::int64_t now_ns);

  // Returns the controller's request after the API server's own mutations, which include the
  // defaults of the namespace's LimitRanges. Returns nullopt if the object cannot be decoded.
  std::optional<match::AdmissionRequest> RequestFor(const Replacement& next,
                                                    base::Arena& arena) const;

  // Evaluates one part of admission. Returns nullopt after reporting a failure.
  using Evaluate =
      std::function<std::optional<engine::Answer>(const match::AdmissionRequest&, engine::Part)>;
  // Runs the mutations, gives the object its generated name and UID, and runs the validations.
  // Returns the answer of the mutations if they deny the request, and otherwise that of the
  // validations. `request` is left as that last part has seen it.
  std::optional<engine::Answer> Admit(match::AdmissionRequest& request, const Evaluate& evaluate,
                                      base::Arena& arena) const;

 private:
  provider::Lookup Find(std::string_view api_version, std::string_view kind, std::string_view ns,
                        std::string_view name) const override;
  std::vector<doc::Value> List(std::string_view api_version, std::string_view kind,
                               std::string_view ns) const override;

  LiveCluster& cluster_;
  std::string now_;
  // The LimitRanges by namespace. They are read when the first Pod needs them.
  mutable std::optional<std::map<std::string, std::vector<doc::Value>, std::less<>>> limit_ranges_;
  mutable base::Arena kept_;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CLUSTER_NEXT_PODS_H_
