#ifndef PORTCULLIS_PROJECT_DISCOVERY_REPEATED_OBJECTS_H_
#define PORTCULLIS_PROJECT_DISCOVERY_REPEATED_OBJECTS_H_

// Finds objects that one Kustomize build or one Helm chart defines twice, with the same kind,
// namespace and name (docs/validate.md). Not thread-safe.

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/error.h"
#include "input/files.h"
#include "project/files/search.h"
#include "project/graph/graph.h"

namespace portcullis::project {

// Returns an error for the first duplicate in the kustomization of each absolute directory. It does
// not descend into a base that changes its objects, because that base may rename them.
base::ErrorList RepeatsInKustomizations(std::span<const std::string> directories, Graph& graph,
                                        RepositoryFiles& files);

// Returns an error for the first duplicate in a directory that Flux builds, or for the first YAML
// file there that is not a manifest.
std::optional<base::Error> MistakeInFluxPath(const std::string& directory, Graph& graph,
                                             RepositoryFiles& files);

// Returns an error for each duplicate in the output of one `helm template` run.
base::ErrorList RepeatsInChart(std::vector<input::InputFile> files);
// Returns an error for each duplicate in Helm output that was piped to Portcullis. The pipe may
// hold several runs of one chart, so two objects are duplicates only if they come from different
// templates of the same chart.
base::ErrorList RepeatsInPipedCharts(const input::InputFile& pipe);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_DISCOVERY_REPEATED_OBJECTS_H_
