#ifndef PORTCULLIS_PROJECT_GRAPH_ORIGINS_H_
#define PORTCULLIS_PROJECT_GRAPH_ORIGINS_H_

// Traces a field of Kustomize's output back to the file and line that set it, so that a finding
// points at something that the user can edit. For example, a bad image tag may come from `images`
// in an overlay rather than from the base's Deployment.
//
// The origin is found by comparing the field's value with those in the build's files, which are
// read only when a location is needed. Not thread-safe.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/path.h"
#include "input/document.h"
#include "project/graph/graph.h"

namespace portcullis::project {

class Origins {
 public:
  explicit Origins(Graph& graph) : graph_(graph) {}

  // Registers a Kustomize build. `name` is the name of its output, such as `apps/prod (rendered)`.
  // If a Flux or Argo CD object adds changes to the build, `release` is that object, and `edits`
  // holds the changes as a kustomization in JSON.
  void AddBuild(const std::string& name, const std::string& edits = {},
                const input::Document& release = {}) {
    builds_.insert_or_assign(name, Build{edits, release});
  }

  // Registers the output called `name` as coming from a remote chart. The chart's templates are not
  // in the repository, so findings point at `release`, the HelmRelease or Application.
  void AddRemoteChart(const std::string& name, const input::Document& release);

  // Returns the location of the release that was registered with AddRemoteChart, if there is one.
  std::optional<base::SourceSpan> PlaceOfRelease(std::string_view name);

  // Returns the location of an object, rendered or not. For an object from a local chart, that is
  // its template, without a line.
  base::SourceSpan PlaceOf(const input::Document& object);

  // Returns a text that is the same for an object as it is written and in each build of it: its
  // source file, kind and name.
  std::string KeyOf(const input::Document& object);

  // Returns the location of the patch or kustomization field that set `path`, or else the location
  // in the object's source file. For an object from a remote chart, returns the location of the
  // release. Returns nullopt if the output was not registered, or the object's source is unknown.
  std::optional<base::SourceSpan> Locate(const input::Document& object, doc::PathView path);

  // Returns `settings` for `settings-5g7h9k2b4d`, if a ConfigMap or Secret generator in the
  // object's build has added that hash. Any other name is returned unchanged.
  std::string_view WithoutHash(const input::Document& object, std::string_view name);

 private:
  // An object as it enters a build.
  struct Source {
    input::Document document;
    std::string_view kind;
    std::string name;  // the name after all `layers` have been applied
    std::string ns;
    // The kustomizations that the object passes through, from the base to the outermost overlay.
    std::vector<const Kustomization*> layers = {};
  };
  struct Build {
    std::string edits;
    input::Document release;
    std::optional<std::multimap<std::string, Source>> sources = {};  // keyed by Kind/name
  };

  const std::vector<Source>& SourcesIn(const std::string& path);
  void Apply(const Kustomization& kustomization, std::vector<Source>& sources);
  void LoadSources(const input::Document& object, Build& build);
  const Source* SourceOf(const input::Document& object, Build& build);

  Graph& graph_;
  base::Arena arena_;
  std::map<std::string, Build, std::less<>> builds_;
  // Maps the name of a remote chart's output to its release.
  std::map<std::string, input::Document, std::less<>> releases_;
  // Caches SourcesIn.
  std::map<std::string, std::vector<Source>> sources_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_ORIGINS_H_
