#ifndef PORTCULLIS_CLI_SCAN_CLUSTER_VERSION_H_
#define PORTCULLIS_CLI_SCAN_CLUSTER_VERSION_H_

// Makes the version of the current cluster the target of a command. Only reads.

#include "background/cluster/cluster_client.h"
#include "cli/args/args.h"
#include "cli/run/diagnostics.h"

namespace portcullis::cli {

// Does nothing if the arguments name a version. For an unknown one it uses the nearest, and warns.
base::Result<void> TargetClusterVersion(const Args& args, background::ClusterClient& client,
                                        DiagnosticSink& sink);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_SCAN_CLUSTER_VERSION_H_
