#ifndef PORTCULLIS_PROJECT_DISCOVERY_REPEATED_OBJECTS_H_
#define PORTCULLIS_PROJECT_DISCOVERY_REPEATED_OBJECTS_H_

// Finds objects that one Kustomize build or one Helm chart defines twice (docs/validate.md). One
// thread.

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/error.h"
#include "input/files.h"
#include "project/files/search.h"
#include "project/graph/graph.h"

namespace portcullis::project {

// Returns an error for the first duplicate in each kustomization. A base that changes its objects
// may rename them, so they are compared only with each other. `directories` are absolute.
base::ErrorList RepeatsInKustomizations(std::span<const std::string> directories, Graph& graph,
                                        RepositoryFiles& files);

// Returns the first duplicate in a directory that Flux builds, or the first YAML file there that is
// not a manifest.
std::optional<base::Error> MistakeInFluxPath(const std::string& directory, Graph& graph,
                                             RepositoryFiles& files);

// Returns an error for each duplicate in the output of one `helm template` run.
base::ErrorList RepeatsInChart(std::vector<input::InputFile> files);
// Returns the duplicates of each chart in piped Helm output. The pipe may hold several runs of one
// chart, so two objects count only if they come from different templates.
base::ErrorList RepeatsInPipedCharts(const input::InputFile& pipe);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_DISCOVERY_REPEATED_OBJECTS_H_
