#ifndef PORTCULLIS_PROJECT_DISCOVERY_OTHER_TOOLS_H_
#define PORTCULLIS_PROJECT_DISCOVERY_OTHER_TOOLS_H_

// Recognises the files of deployment tools that Portcullis does not run, such as Helmfile,
// Terraform and shell scripts, so that a run can report that it has not checked what they install
// (docs/repository.md). Paths are absolute. Not thread-safe.

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "project/files/input_record.h"
#include "project/files/search.h"
#include "project/graph/graph.h"

namespace portcullis::project {

// Describes a file of such a tool, for example a helmfile.yaml.
struct ToolFile {
  std::string file;
  // The tool's name. It is empty if the file belongs to no known tool.
  std::string_view tool = {};
  // The directories of the local charts to which the file may pass values. An entry such as
  // `/repo/charts/*` stands for every chart in that directory.
  std::set<std::string> configured = {};
  bool has_remote_chart = false;
};

inline constexpr std::string_view kHelmfile = "Helmfile";
inline constexpr std::string_view kFleet = "Fleet";
inline constexpr std::string_view kShell = "shell";
inline constexpr std::string_view kUpdatecli = "Updatecli";

// Identifies the tool by the file's name and keys, and finds the charts that `text` installs.
ToolFile ReadToolFile(const std::string& file, std::string_view text);

// Returns the tool files at or below `path` that install a remote chart, or pass values to a local
// one. Unless `with_yaml` is set, it skips YAML, JSON and template files.
std::vector<ToolFile> ChartInstallersIn(const std::string& path, bool with_yaml,
                                        SearchFilter& filter);

// The files that a tool file refers to, which usually hold Helm values.
struct NamedValues {
  // Adds the files' contents to `reason`. If a user accepts the unchecked tool file in a baseline
  // (the committed file of accepted findings), that entry then stops matching when one of the files
  // changes.
  void AddTo(UncheckedReason& reason) const;

  // The YAML, JSON and template files whose names are written out in the tool file.
  std::set<std::string> literal;
  // Holds `literal`, the files that match a templated name such as `{{ .Env }}.yaml`, and the files
  // that a referenced .gotmpl file names in turn.
  std::set<std::string> by_extension = {};
  // Holds `by_extension`, and the files with any other extension that are listed or read as values.
  std::set<std::string> all = {};
};
// Returns the files that the tool file `file`, whose content is `text`, refers to.
NamedValues ValuesNamedIn(Graph& graph, const std::string& file, std::string_view text);

// Returns true if a template, or a Jsonnet or CUE program, may produce Kubernetes objects. That is
// assumed if `text` has the keys `apiVersion` and `kind`, or imports k.libsonnet.
bool MayGiveManifests(std::string_view text);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_DISCOVERY_OTHER_TOOLS_H_
