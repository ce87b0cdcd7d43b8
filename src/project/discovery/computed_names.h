#ifndef PORTCULLIS_PROJECT_DISCOVERY_COMPUTED_NAMES_H_
#define PORTCULLIS_PROJECT_DISCOVERY_COMPUTED_NAMES_H_

// Finds the Helm values files that a templated file name may refer to. For example, a Helmfile may
// name `values/{{ .Environment.Name }}.yaml`. Portcullis does not evaluate the template, but treats
// the name as the pattern `values/*.yaml`. Not thread-safe.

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
// Applies WithPlaceholders to `text`, and returns the YAML documents that can then be parsed.
std::vector<input::Document> ReadWithPlaceholders(std::string_view text, base::Arena& arena);

// Turns a file name into a pattern, with `*` for each action, variable, wildcard or placeholder.
std::string PatternOfName(std::string_view name);
inline bool IsComputed(std::string_view pattern) { return pattern.find('*') != pattern.npos; }

// Returns the absolute paths of the values files that match `pattern`. The pattern is relative to
// `directory`, and its `*` also matches slashes. The search never leaves the directory `root`. It
// skips Kubernetes manifests, and files that git ignores or Kustomize reads.
std::set<std::string> ValuesFilesMatching(Graph& graph, const std::string& root,
                                          const std::string& directory, std::string pattern);

// Returns the files beside the chart's Chart.yaml that have `values` in their names. Another tool
// may install the chart with any of them.
std::set<std::string> ValuesFilesInChart(const std::string& chart);

// Returns the text of each file, preceded by its path relative to the files' common directory. A
// digest of the result stays the same if that directory moves, but changes if dev.yaml and
// prod.yaml swap their contents.
std::vector<std::string> TextsWithNames(const std::set<std::string>& files);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_DISCOVERY_COMPUTED_NAMES_H_
