#ifndef PORTCULLIS_PROJECT_DISCOVERY_REPEATED_OBJECTS_H_
#define PORTCULLIS_PROJECT_DISCOVERY_REPEATED_OBJECTS_H_

// Objects that one build or one chart defines twice (docs/validate.md). One thread.

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/error.h"
#include "input/document.h"
#include "input/files.h"
#include "project/files/repository_files.h"
#include "project/graph/graph.h"

namespace portcullis::project {

// Tells objects apart as Kustomize does.
class ObjectPlaces {
 public:
  // Each returns an error at the second definition of an object, if there is one.
  std::optional<base::Error> Add(const input::Document& object);
  std::optional<base::Error> Add(const ObjectPlaces& others);

 private:
  struct Place {
    std::string name;  // with the kind
    base::SourceSpan span;
  };
  std::optional<base::Error> Add(const std::string& id, const Place& place);

  std::map<std::string, Place> places_;
};

// The first repeated object of each kustomization. A base that changes its objects is looked into
// only by itself, because it may rename them. `directories` are absolute.
base::ErrorList RepeatsInKustomizations(std::span<const std::string> directories, Graph& graph,
                                        RepositoryFiles& files);

// The repeated objects in what a chart gives for one release.
base::ErrorList RepeatsInChart(std::vector<input::InputFile> files);
// The same for each chart in the piped output of `helm template`. That may hold several runs, so
// only objects from different templates count.
base::ErrorList RepeatsInPipedCharts(const input::InputFile& pipe);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_DISCOVERY_REPEATED_OBJECTS_H_
