#ifndef PORTCULLIS_PROJECT_GRAPH_ORIGINS_H_
#define PORTCULLIS_PROJECT_GRAPH_ORIGINS_H_

// Leads from a field of Kustomize's output back to where it is written, by comparing its value with
// those in the files of the build. Nothing is read until the first question. One thread.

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

  // The text of this name is the build of its source, with the `edits` of `release` if there is
  // one.
  void AddBuild(const std::string& name, const std::string& edits = {},
                const input::Document& release = {}) {
    builds_.insert_or_assign(name, Build{edits, release});
  }

  // The text of this name comes from a remote chart. Its templates are no files here, so its
  // objects count as written where `release` is.
  void AddRemoteChart(const std::string& name, const input::Document& release);

  // Where that release is written; nothing if the text of this name is not from a remote chart.
  std::optional<base::SourceSpan> PlaceOfRelease(std::string_view name);

  // Where any object is written. For one from a local chart, that is its template, without a line.
  base::SourceSpan PlaceOf(const input::Document& object);

  // The patch or other member that set the field, or else the object in its source file. Nothing if
  // the object is not from such a build, or has no source in the graph.
  std::optional<base::SourceSpan> Locate(const input::Document& object, doc::PathView path);

  // `name` without its hash, if a generator of the object's build has made that name. It is the
  // object's own name, or one that the object refers to.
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
