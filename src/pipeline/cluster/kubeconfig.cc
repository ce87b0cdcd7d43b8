// Finds the API server and its credentials as kubectl does: from --kubeconfig, $KUBECONFIG,
// ~/.kube/config or the Pod's service account.

#include "pipeline/cluster/kubeconfig.h"

#include <cstddef>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

namespace portcullis::pipeline {

base::Result<kube::ApiServer> FindApiServer(const std::string& path, const std::string& context) {
  if (!path.empty()) return kube::ReadKubeconfigs({path}, context, kube::Attendance::kAttended);
  const auto variable = [](const char* name) {
    const char* value = std::getenv(name);
    return std::string(value == nullptr ? "" : value);
  };
  const std::string listed = variable("KUBECONFIG");
  const std::string paths = listed.empty() ? variable("HOME") + "/.kube/config" : listed;
  std::vector<std::string> files;
  for (std::size_t at = 0; at < paths.size();) {
    const std::string file = paths.substr(at, paths.find(':', at) - at);
    at += file.size() + 1;
    if (std::error_code error; std::filesystem::exists(file, error)) files.push_back(file);
  }
  if (!files.empty()) return kube::ReadKubeconfigs(files, context, kube::Attendance::kAttended);
  if (listed.empty() && context.empty() && !variable("KUBERNETES_SERVICE_HOST").empty()) {
    PC_ASSIGN(kube::ApiServer server, kube::InClusterServer());
    server.compresses_lists = true;
    return server;
  }
  return base::Error(
      base::ErrorCode::kNotFound,
      "a cluster is needed, but there is no kubeconfig at " + paths + ": pass --kubeconfig");
}

}  // namespace portcullis::pipeline
