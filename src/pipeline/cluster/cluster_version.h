#ifndef PORTCULLIS_PIPELINE_CLUSTER_CLUSTER_VERSION_H_
#define PORTCULLIS_PIPELINE_CLUSTER_CLUSTER_VERSION_H_

// Makes the version of the current cluster the target of a command. Only reads.

#include "background/cluster/cluster_client.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/options.h"

namespace portcullis::pipeline {

// Does nothing if the options name a version. For an unknown one it uses the nearest, and warns.
base::Result<void> TargetClusterVersion(const Options& options, background::ClusterClient& client,
                                        DiagnosticSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CLUSTER_CLUSTER_VERSION_H_
