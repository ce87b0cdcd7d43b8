#ifndef PORTCULLIS_PROJECT_DISCOVERY_COMPUTED_NAMES_H_
#define PORTCULLIS_PROJECT_DISCOVERY_COMPUTED_NAMES_H_

// A tool such as Helmfile may compute the name of a values file, as in `values/{{ .Environment.Name
// }}.yaml`. Portcullis does not evaluate the template. It treats the name as the pattern
// `values/*.yaml`. One thread.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "input/document.h"
#include "project/graph/graph.h"

namespace portcullis::project {

// Replaces each `{{ }}` action, variable and wildcard with a placeholder word, so that the text can
// be split into words or parsed as YAML. Drops the lines that hold only placeholders.
std::string WithPlaceholders(std::string_view text);
// Parses the result of WithPlaceholders as YAML. Returns no documents if that fails.
std::vector<input::Document> ReadWithPlaceholders(std::string_view text, base::Arena& arena);

// Turns a file name into a pattern, with `*` for each action, variable, wildcard or placeholder.
std::string PatternOfName(std::string_view name);
inline bool IsComputed(std::string_view pattern) { return pattern.find('*') != pattern.npos; }

// The files in `root` that hold no Kubernetes object and match the pattern, which is relative to
// `directory`. `*` also matches slashes. Files that git ignores or Kustomize reads are left out.
// Paths are absolute.
std::set<std::string> ValuesFilesMatching(Graph& graph, const std::string& root,
                                          const std::string& directory, std::string pattern);

// Returns the files beside the chart's Chart.yaml that have `values` in their names. Another tool
// may install the chart with any of them.
std::set<std::string> ValuesFilesInChart(const std::string& chart);

// Returns the contents of the files for UncheckedReason::possible, each preceded by its path
// relative to their common directory. So a baseline still matches if that directory moves, but not
// if dev and prod swap their values.
std::vector<std::string> TextsWithNames(const std::set<std::string>& files);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_DISCOVERY_COMPUTED_NAMES_H_
