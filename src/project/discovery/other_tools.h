#ifndef PORTCULLIS_PROJECT_DISCOVERY_OTHER_TOOLS_H_
#define PORTCULLIS_PROJECT_DISCOVERY_OTHER_TOOLS_H_

// Recognises the files of deployment tools that Portcullis does not run, such as Helmfile, Fleet
// and shell scripts, by their standard names or their keys (docs/repository.md). Paths are
// absolute. One thread.

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "project/files/input_record.h"
#include "project/files/search.h"
#include "project/graph/graph.h"

namespace portcullis::project {

struct ToolFile {
  std::string file;
  // The tool's name; empty if the file belongs to no known tool.
  std::string_view tool = {};
  // The local charts to which it may pass values, each as DIR or PARENT/*.
  std::set<std::string> configured = {};
  bool has_remote_chart = false;
};

inline constexpr std::string_view kHelmfile = "Helmfile";
inline constexpr std::string_view kFleet = "Fleet";
inline constexpr std::string_view kShell = "shell";
inline constexpr std::string_view kUpdatecli = "Updatecli";

ToolFile ReadToolFile(const std::string& file, std::string_view text);

// Returns the tool files at or below `path` that install a Helm chart. Without `with_yaml`, it
// skips YAML, JSON and template files, which the search for manifests finds anyway.
std::vector<ToolFile> ChartInstallersIn(const std::string& path, bool with_yaml,
                                        SearchFilter& filter);

// The files that a tool file refers to, which are usually Helm values. Each set includes the one
// before it.
struct NamedValues {
  // Adds their contents to `reason`, so that its baseline entry stops matching when one changes.
  void AddTo(UncheckedReason& reason) const;

  std::set<std::string> literal;  // YAML and JSON files and templates
  // Also those that a computed name may mean, or that a template among them names.
  std::set<std::string> by_extension = {};
  // Also the files of any name that the tool's file, or one of those, lists or reads as values.
  std::set<std::string> all = {};
};
NamedValues ValuesNamedIn(Graph& graph, const std::string& file, std::string_view text);

// Whether a template or a Jsonnet or CUE program may produce Kubernetes objects: it has the keys
// `apiVersion` and `kind`, or imports k.libsonnet. Many such files only configure dashboards or
// hosts.
bool MayGiveManifests(std::string_view text);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_DISCOVERY_OTHER_TOOLS_H_
