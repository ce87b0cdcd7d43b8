#ifndef PORTCULLIS_PIPELINE_CLUSTER_CLUSTER_KINDS_H_
#define PORTCULLIS_PIPELINE_CLUSTER_CLUSTER_KINDS_H_

// `--from-cluster`: the version and the CRDs of the current cluster. Only reads.

#include <string>
#include <vector>

#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/options.h"

namespace portcullis::pipeline {

struct ClusterCrd {
  std::string group;
  std::string kind;
  std::vector<std::string> versions;  // that are served
  std::string text;                   // JSON
};

// Makes the cluster's version the target, unless the options name one. Problems go to the sink.
std::vector<ClusterCrd> ReadClusterKinds(const Options& options, DiagnosticSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CLUSTER_CLUSTER_KINDS_H_
