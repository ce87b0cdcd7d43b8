#ifndef PORTCULLIS_PIPELINE_CLUSTER_CLUSTER_VERSION_H_
#define PORTCULLIS_PIPELINE_CLUSTER_CLUSTER_VERSION_H_

// Makes a command target the Kubernetes version of the current cluster. It never writes to the
// cluster.

#include "background/cluster/cluster_client.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/options.h"

namespace portcullis::pipeline {

// Does nothing if `options` names a version. If the cluster's version is unknown to Portcullis, it
// uses the nearest known version and warns.
base::Result<void> TargetClusterVersion(const Options& options, background::ClusterClient& client,
                                        DiagnosticSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CLUSTER_CLUSTER_VERSION_H_
