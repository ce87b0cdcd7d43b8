#ifndef PORTCULLIS_PROJECT_GRAPH_ORIGINS_H_
#define PORTCULLIS_PROJECT_GRAPH_ORIGINS_H_

// Finds the source file and line of a field in Kustomize's output, by comparing its value with
// those in the files of the build. The files are read only when a location is needed. One thread.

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

  // Registers the rendered input `name` as the output of Kustomize. If a Flux or Argo CD `release`
  // has changed the build, `edits` are its changes.
  void AddBuild(const std::string& name, const std::string& edits = {},
                const input::Document& release = {}) {
    builds_.insert_or_assign(name, Build{edits, release});
  }

  // Registers the rendered input `name` as the output of a remote chart. Its templates are not in
  // the repository, so findings point at `release`.
  void AddRemoteChart(const std::string& name, const input::Document& release);

  // Returns the location of the release that was registered with AddRemoteChart, if there is one.
  std::optional<base::SourceSpan> PlaceOfRelease(std::string_view name);

  // Returns the location of an object, rendered or not. For an object from a local chart, that is
  // its template, without a line.
  base::SourceSpan PlaceOf(const input::Document& object);

  // Returns the location of the patch or kustomization field that set `path`, or else the location
  // in the object's source file. Nothing if the object is not Kustomize's output, or its source is
  // unknown.
  std::optional<base::SourceSpan> Locate(const input::Document& object, doc::PathView path);

  // Returns `settings` for `settings-5g7h9k2b4d`, if a ConfigMap or Secret generator in the
  // object's build has added that hash. Any other name is returned unchanged.
  std::string_view WithoutHash(const input::Document& object, std::string_view name);

 private:
  struct Source {
    input::Document document;
    std::string_view kind;
    std::string name;  // as the layers change them
    std::string ns;
    std::vector<const Kustomization*> layers = {};  // the innermost first
  };
  struct Build {
    std::string edits;
    input::Document release;
    std::optional<std::multimap<std::string, Source>> sources = {};  // by kind and name
  };

  const std::vector<Source>& SourcesIn(const std::string& path);
  void Apply(const Kustomization& kustomization, std::vector<Source>& sources);
  void LoadSources(const input::Document& object, Build& build);
  const Source* SourceOf(const input::Document& object, Build& build);

  Graph& graph_;
  base::Arena arena_;
  std::map<std::string, Build, std::less<>> builds_;
  std::map<std::string, input::Document, std::less<>> releases_;  // of remote charts
  std::map<std::string, std::vector<Source>> sources_;            // by path
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_ORIGINS_H_
