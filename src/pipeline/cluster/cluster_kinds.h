#ifndef PORTCULLIS_PIPELINE_CLUSTER_CLUSTER_KINDS_H_
#define PORTCULLIS_PIPELINE_CLUSTER_CLUSTER_KINDS_H_

// Reads the Kubernetes version and the CRDs of the current cluster for `--from-cluster`. It never
// writes to the cluster.

#include <string>
#include <vector>

#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/options.h"

namespace portcullis::pipeline {

struct ClusterCrd {
  std::string group;
  std::string kind;
  std::vector<std::string> versions;  // only the served versions
  std::string text;                   // the CRD as JSON
};

// With --from-cluster, returns the cluster's CRDs, and makes the command target the cluster's
// Kubernetes version unless `options` names a version. Reports problems to `sink`. Without that
// flag, it does nothing.
std::vector<ClusterCrd> ReadClusterKinds(const Options& options, DiagnosticSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CLUSTER_CLUSTER_KINDS_H_
