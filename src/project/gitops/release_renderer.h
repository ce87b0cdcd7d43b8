#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_RENDERER_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_RENDERER_H_

// Replaces the sources of a repository with what its Flux and Argo CD objects deploy. A release can
// create or patch other releases, so rendering repeats until the result is stable; each distinct
// build runs only once. One thread.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "project/gitops/flux_variables.h"
#include "project/gitops/releases.h"
#include "project/search.h"

namespace portcullis::project {

class ReleaseRenderer {
 public:
  // All arguments are borrowed. Rendered texts live in `arena`.
  ReleaseRenderer(const SearchOptions& options, GitOpsIndex& index, FluxVariables& variables,
                  base::Arena& arena)
      : options_(options), index_(index), variables_(variables), arena_(arena) {}

  struct Output {
    std::vector<input::InputFile> files;
    std::vector<std::string> replaced;  // sources that are not deployed as written
    std::vector<std::string> empty_charts;
    base::ErrorList errors;
  };
  // `charts` that no release installs get their default values. Adds the output to the index.
  // `bases` are the kustomizations that `sources` contain only as part of an overlay.
  Output Run(const std::vector<input::InputFile>& sources, const std::set<std::string>& charts,
             const std::set<std::string>& bases);

 private:
  using Texts = base::Result<std::vector<RenderedText>>;
  struct Build {
    std::string source;  // as shown to the user
    std::string release;
    std::string ns;
    bool is_chart = false;
    std::set<std::string> owners = {};  // see ReleaseId
    std::vector<UnknownField> unknown = {};
  };
  // What the releases among the current files ask for.
  struct Round {
    std::map<std::string, Build> builds;  // by all that the output depends on
    std::set<std::string> charts;
    std::set<std::string> changed;  // paths that a release deploys with changes
    std::set<std::string> unchanged;
  };

  void AddRelease(input::Document release, const std::set<std::string>& bases, Round& round);
  Build& AddChart(const ReleasePlan::Chart& chart, const std::string& shown, Round& round);
  Build& AddPath(const ReleasePlan::Path& path, const std::string& shown, Round& round);
  Output Assemble(const std::vector<input::InputFile>& sources, const Round& round);

  const SearchOptions& options_;
  GitOpsIndex& index_;
  FluxVariables& variables_;
  base::Arena& arena_;
  std::map<std::string, Texts> built_;  // with the keys of Round::builds
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASE_RENDERER_H_
