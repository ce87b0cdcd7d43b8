#ifndef PORTCULLIS_CLI_SCAN_CLUSTER_KINDS_H_
#define PORTCULLIS_CLI_SCAN_CLUSTER_KINDS_H_

// `--from-cluster`: the version and the CRDs of the current cluster. Only reads.

#include <string>
#include <vector>

#include "cli/args/args.h"
#include "cli/run/diagnostics.h"

namespace portcullis::cli {

struct ClusterCrd {
  std::string group;
  std::string kind;
  std::vector<std::string> versions;  // that are served
  std::string text;                   // JSON
};

// Makes the cluster's version the target, unless the arguments name one. Problems go to the sink.
std::vector<ClusterCrd> ReadClusterKinds(const Args& args, DiagnosticSink& sink);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_SCAN_CLUSTER_KINDS_H_
