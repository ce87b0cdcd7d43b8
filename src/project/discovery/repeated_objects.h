#ifndef PORTCULLIS_PROJECT_DISCOVERY_REPEATED_OBJECTS_H_
#define PORTCULLIS_PROJECT_DISCOVERY_REPEATED_OBJECTS_H_

// Objects that one build or one chart defines twice (docs/validate.md). One thread.

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/error.h"
#include "input/files.h"
#include "project/files/search.h"
#include "project/graph/graph.h"

namespace portcullis::project {

// The first repeated object of each kustomization. A base that changes its objects is looked into
// only by itself, because it may rename them. `directories` are absolute.
base::ErrorList RepeatsInKustomizations(std::span<const std::string> directories, Graph& graph,
                                        RepositoryFiles& files);

// The same for a directory that Flux builds, where a file that is no manifest is a mistake too.
std::optional<base::Error> MistakeInFluxPath(const std::string& directory, Graph& graph,
                                             RepositoryFiles& files);

// The repeated objects in what a chart gives for one release.
base::ErrorList RepeatsInChart(std::vector<input::InputFile> files);
// The same for each chart in the piped output of `helm template`. That may hold several runs, so
// only objects from different templates count.
base::ErrorList RepeatsInPipedCharts(const input::InputFile& pipe);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_DISCOVERY_REPEATED_OBJECTS_H_
