#include "cli/scan/kubeconfig.h"

#include <cstddef>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <string>
#include <system_error>

#include "input/files.h"
#include "yaml/yaml.h"

namespace portcullis::cli {

base::Result<kube::ApiServer> FindApiServer(const std::string& path, std::string context) {
  if (!path.empty()) return kube::ReadKubeconfig(path, context);
  const auto variable = [](const char* name) {
    const char* value = std::getenv(name);
    return std::string(value == nullptr ? "" : value);
  };
  const std::string listed = variable("KUBECONFIG");
  const std::string paths = listed.empty() ? variable("HOME") + "/.kube/config" : listed;
  std::string first;
  std::map<std::string, std::string> files;  // by context; the first definition counts
  for (std::size_t at = 0; at < paths.size();) {
    const std::string file = paths.substr(at, paths.find(':', at) - at);
    at += file.size() + 1;
    std::error_code error;
    if (!std::filesystem::exists(file, error)) continue;
    if (first.empty()) first = file;
    PC_ASSIGN(const std::string text, input::ReadWhole({.path = file}));
    base::Arena arena;
    const auto config = yaml::Parse(text, arena);
    if (!config.ok())
      return base::Error(base::ErrorCode::kInvalid, file + ": " + config.error().message);
    if (context.empty()) context = config->StringAt("current-context");
    for (const doc::Value& item : doc::Items(*config, "contexts"))
      files.emplace(item.StringAt("name"), file);
  }
  if (!first.empty())
    return kube::ReadKubeconfig(files.contains(context) ? files[context] : first, context);
  if (listed.empty() && context.empty() && !variable("KUBERNETES_SERVICE_HOST").empty())
    return kube::InClusterServer();
  return base::Error(
      base::ErrorCode::kNotFound,
      "a cluster is needed, but there is no kubeconfig at " + paths + ": pass --kubeconfig");
}

}  // namespace portcullis::cli
