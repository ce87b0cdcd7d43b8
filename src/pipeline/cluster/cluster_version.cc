#include "pipeline/cluster/cluster_version.h"

#include <string>

#include "schema/version_table.h"

namespace portcullis::pipeline {

base::Result<void> TargetClusterVersion(const Options& options, background::ClusterClient& client,
                                        DiagnosticSink& sink) {
  if (options.kubernetes != 0) return {};
  base::Arena arena;
  const kube::ApiAnswer answer = client.Call({.target = "/version"}, arena);
  if (!answer.ok()) return background::ErrorOf("read the version", answer);
  if (const std::string warning = schema::TargetServer(answer.object); !warning.empty())
    sink.Warning({base::ErrorCode::kUnsupported, warning});
  return {};
}

}  // namespace portcullis::pipeline
