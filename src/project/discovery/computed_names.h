#ifndef PORTCULLIS_PROJECT_DISCOVERY_COMPUTED_NAMES_H_
#define PORTCULLIS_PROJECT_DISCOVERY_COMPUTED_NAMES_H_

// A tool may compute the name of a values file, as in `values/{{ .Environment.Name }}.yaml`.
// Portcullis does not evaluate that, and takes it for every file that it could mean. One thread.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "input/document.h"
#include "project/graph/graph.h"

namespace portcullis::project {

// The text with a plain word in place of each action, variable and wildcard, so that it can be
// split into words or parsed as YAML. Lines that hold nothing else are left out.
std::string WithPlaceholders(std::string_view text);
// The documents of a YAML template after that; none if it still cannot be parsed.
std::vector<input::Document> ReadWithPlaceholders(std::string_view text, base::Arena& arena);

// The name with `*` for each action, variable, wildcard or such word.
std::string PatternOfName(std::string_view name);
inline bool IsComputed(std::string_view pattern) { return pattern.find('*') != pattern.npos; }

// The files in `root` that hold no Kubernetes object and match the pattern, which is relative to
// `directory`. `*` also matches slashes. Files that git ignores or Kustomize reads are left out.
// Paths are absolute.
std::set<std::string> ValuesFilesMatching(Graph& graph, const std::string& root,
                                          const std::string& directory, std::string pattern);

// Those beside its Chart.yaml. Another tool may install the chart with any of them.
std::set<std::string> ValuesFilesInChart(const std::string& chart);

// For HoleReason::possible. Each text begins with a document that names its file, from the
// directory that all of them share. So they can move together, but dev and prod cannot swap their
// values.
std::vector<std::string> TextsWithNames(const std::set<std::string>& files);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_DISCOVERY_COMPUTED_NAMES_H_
