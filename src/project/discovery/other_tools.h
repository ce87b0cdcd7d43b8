#ifndef PORTCULLIS_PROJECT_DISCOVERY_OTHER_TOOLS_H_
#define PORTCULLIS_PROJECT_DISCOVERY_OTHER_TOOLS_H_

// Files with which other tools deploy what Portcullis does not render. One table recognises them by
// their standard names or by their keys (docs/repository.md). Paths are absolute. One thread.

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
  std::string_view tool = {};             // empty: it is of none in the table
  std::set<std::string> configured = {};  // the charts that it may give values: DIR or PARENT/*
  bool has_remote_chart = false;
};

inline constexpr std::string_view kHelmfile = "Helmfile";
inline constexpr std::string_view kFleet = "Fleet";
inline constexpr std::string_view kShell = "shell";
inline constexpr std::string_view kUpdatecli = "Updatecli";

ToolFile ReadToolFile(const std::string& file, std::string_view text);

// Those at or below a path that install a chart. Without `with_yaml`, only those that a search for
// manifests does not find.
std::vector<ToolFile> ChartInstallersIn(const std::string& path, bool with_yaml,
                                        SearchFilter& filter);

// The files that the file of such a tool names, which are usually Helm values.
struct NamedValues {
  // Makes a baseline cover them all.
  void AddTo(HoleReason& reason) const;

  std::set<std::string> literal;  // YAML and JSON files and templates
  // Also those that a computed name may mean, or that a template among them names.
  std::set<std::string> by_extension = {};
  // Also the files of any name that the tool's file, or one of those, lists or reads as values.
  std::set<std::string> all = {};
};
NamedValues ValuesNamedIn(Graph& graph, const std::string& file, std::string_view text);

// Whether a template or a Jsonnet or CUE program has the fields of an object. Such files also
// configure much else, such as dashboards and hosts.
bool MayGiveManifests(std::string_view text);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_DISCOVERY_OTHER_TOOLS_H_
