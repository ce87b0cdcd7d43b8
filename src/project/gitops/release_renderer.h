#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_RENDERER_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_RENDERER_H_

// Renders the charts and kustomizations that a repository's Flux and Argo CD releases deploy, and
// puts the output in place of their source files. A release can create or patch other releases, so
// rendering repeats until the result is stable. Each distinct build runs only once. One thread.

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "project/discovery/found_files.h"
#include "project/files/search.h"
#include "project/gitops/flux_variables.h"
#include "project/gitops/release_values.h"
#include "project/gitops/releases.h"
#include "project/graph/origins.h"
#include "project/render/build_cache.h"
#include "project/render/charts.h"

namespace portcullis::project {

// What the renderers of one run share.
struct RenderContext {
  RenderContext(Graph& graph, Origins& known_origins, const SearchOptions& options)
      : builds(graph, options), charts(graph, options), origins(known_origins) {}

  BuildCache builds;
  ChartStore charts;
  Origins& origins;
  std::map<std::string, Deployers, std::less<>> deployers;  // by the name of the output
  // A release that has rendered a chart.
  struct Installer {
    input::Document declared;
    input::Document expanded;  // see ExpandRelease
    std::string local_chart;   // empty if the chart is remote
  };
  std::map<std::string, std::vector<Installer>, std::less<>>
      installers;  // by the name of the output
  // What the cluster serves, as `.Capabilities.APIVersions` lists it. Rendered CRDs add to it.
  std::set<std::string> api_versions;
  bool knows_all_apis = false;  // because the cluster was asked
  base::Arena arena;            // of the rendered texts
};

class ReleaseRenderer {
 public:
  // All arguments are borrowed.
  ReleaseRenderer(const SearchOptions& options, GitOpsIndex& index, FluxVariables& variables,
                  RenderContext& context)
      : options_(options), index_(index), variables_(variables), context_(context) {}

  // How a chart of the repository was rendered.
  struct ChartUse {
    bool has_release = false;
    bool lacks_dependency = true;        // in every rendering
    std::set<std::string> values_files;  // absolute
  };
  // A chart or path that may deploy more than was rendered.
  struct Unchecked {
    std::string source;  // as shown to the user
    UncheckedReason reason;
    input::Document release = {};  // has no kind if no release deploys the source
  };
  struct Output {
    std::vector<input::InputFile> files;
    std::vector<std::string> replaced;  // sources that are not deployed as written
    std::vector<std::string> empty_charts;
    std::map<std::string, ChartUse> local_charts;              // by directory, as shown to the user
    std::vector<std::vector<input::InputFile>> installations;  // what each run of Helm gave
    base::ErrorList errors;                                    // apart from those in `unchecked`
    std::vector<Unchecked> unchecked;
  };
  // Builds the kustomizations and renders the charts that `sorted` lists, and adds the output to
  // the index. A chart that no release installs gets its default values. `written` are all found
  // files, before FoundFiles has sorted out the parts of charts and kustomizations.
  Output Run(std::vector<input::InputFile> files, std::span<const input::InputFile> written,
             const FoundFiles::Sorted& sorted);

 private:
  using Texts = base::Result<Rendering>;
  // The release for which a build runs. Both documents are empty for a chart that no release
  // installs.
  struct Release {
    input::Document declared;   // as the repository has it
    input::Document expanded;   // the same, or an Application that this set generates
    ReleaseValues values = {};  // of a chart, for when it cannot be rendered whole
  };
  struct Build {
    void Add(Release one);

    std::function<Texts()> run;  // on any thread
    std::string source;          // as shown to the user
    std::string release;
    std::string ns;
    bool is_chart = false;
    bool is_remote = false;             // `source` holds the release, not the chart
    std::set<std::string> owners = {};  // see ReleaseId
    std::vector<UnknownField> unknown = {};
    std::string declared_in = {};      // the absolute path that holds the release of a path
    std::set<std::string> parts = {};  // that such a build replaces
    bool has_other_values = false;     // see ReleasePlan::Chart
    std::vector<std::string> values_files = {};
    std::string edits = {};  // of a path, and the release that has them
    input::Document editor = {};
    std::vector<Release> releases = {};
    std::vector<Deployer> deployers = {};
  };
  // One pass of rendering: the builds that the releases known so far need.
  struct Round {
    std::map<std::string, Build> builds;                     // by all that the output depends on
    std::map<std::string, std::vector<Deployer>> deployers;  // of each source, built or not
    std::set<std::string> charts;
    std::set<std::string> changed;  // paths that a release deploys with changes
    std::set<std::string> unchanged;
    std::span<const input::InputFile> unscanned;  // for CRDs, until a chart needs them
  };

  std::function<base::Result<std::string>()> BuilderOf(const std::string& directory,
                                                       const std::string& edits);
  bool BuildKustomizations(const std::vector<std::string>& directories);
  Round Plan(const std::vector<input::InputFile>& files, const FoundFiles::Sorted& sorted);
  void AddRelease(input::Document release, const std::set<std::string>& bases, Round& round);
  void AddPlan(const ReleasePlan& plan, const Release& planned, const std::string& owner,
               const std::vector<Deployer>& deployers, const std::set<std::string>& bases,
               Round& round);
  // `scope` is the one that the release was substituted with; null if it has no variables.
  std::vector<Deployer> DeployersFor(const input::Document& release, const VariableScope* scope,
                                     bool has_other_scopes) const;
  void ScanCrds(std::span<const input::InputFile> files);
  bool IsExcludedDownload(const ReleasePlan::Chart& chart, const input::Document& release);
  Build& AddChart(ReleasePlan::Chart chart, const std::string& shown, Release release,
                  Round& round);
  Build& AddPath(const ReleasePlan::Path& path, const std::string& shown, Round& round);
  void PostponeChildren(Round& round) const;
  void RunBuilds(const Round& round);
  Output Assemble(const Round& round);
  void AddTexts(const Build& build, const std::vector<RenderedText>& texts,
                const std::string& label, const Round& round, Output& output);

  // These are in unrendered_releases.cc.
  void AddUnrendered(const Round& round, Output& output);
  void AddUnchecked(const Build& build, const UncheckedReason& cause, Output& output);
  void AddFailure(const Build& build, base::Error error, Output& output);

  const SearchOptions& options_;
  GitOpsIndex& index_;
  FluxVariables& variables_;
  RenderContext& context_;
  std::vector<input::InputFile> sources_;  // a kustomization is empty until it is built
  std::set<std::string> unbuilt_;
  base::ErrorList errors_;                                   // of those builds
  std::map<std::string, Texts> built_;                       // with the keys of Round::builds
  std::set<std::pair<std::string, std::uint64_t>> scanned_;  // names and sizes
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASE_RENDERER_H_
