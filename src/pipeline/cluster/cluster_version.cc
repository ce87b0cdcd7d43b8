#include "cli/scan/cluster_version.h"

#include <string>

#include "schema/version_table.h"

namespace portcullis::cli {

base::Result<void> TargetClusterVersion(const Args& args, background::ClusterClient& client,
                                        DiagnosticSink& sink) {
  if (args.kubernetes != 0) return {};
  base::Arena arena;
  const kube::ApiAnswer answer = client.Call({.target = "/version"}, arena);
  if (!answer.ok()) return background::ErrorOf("read the version", answer);
  if (const std::string warning = schema::TargetServer(answer.object); !warning.empty())
    sink.Warning({base::ErrorCode::kUnsupported, warning});
  return {};
}

}  // namespace portcullis::cli
