#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_RENDERER_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_RENDERER_H_

// Implements --render: runs Helm and Kustomize as Flux or Argo CD would, and replaces the source
// files with the output, so that policies see the objects that reach the cluster.
//
// A release is a Flux or Argo CD object that deploys other objects, such as a HelmRelease or an
// Application. Rendered output can contain new or patched releases, so rendering repeats until
// nothing changes. Each distinct build runs only once. Not thread-safe.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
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

// The caches and results that all ReleaseRenderers of one run share.
struct RenderContext {
  RenderContext(Graph& graph, Origins& known_origins, const SearchOptions& options)
      : builds(graph, options), charts(graph, options), origins(known_origins) {}

  BuildCache builds;
  ChartStore charts;
  Origins& origins;
  // Maps the name of a rendered output, such as `apps [web] (rendered)`, to the releases that
  // deploy it.
  std::map<std::string, Deployers, std::less<>> deployers;
  // A release that installs a chart.
  struct Installer {
    // The release as the repository declares it.
    input::Document declared;
    // The generated Application if `declared` is an ApplicationSet, and otherwise a copy of
    // `declared`.
    input::Document expanded;
    // The chart's directory. It is empty if the chart is remote.
    std::string local_chart;
  };
  // Maps the name of a chart's rendered output to the releases that install the chart.
  std::map<std::string, std::vector<Installer>, std::less<>> installers;
  // The APIs that charts see in `.Capabilities.APIVersions`. Rendered CRDs add to this set.
  std::set<std::string> api_versions;
  // True if `api_versions` is complete, because it was read from a cluster.
  bool knows_all_apis = false;
  // Owns the rendered texts.
  base::Arena arena;
};

class ReleaseRenderer {
 public:
  // All arguments must outlive the renderer.
  ReleaseRenderer(const SearchOptions& options, GitOpsIndex& index, FluxVariables& variables,
                  RenderContext& context, InputUse use)
      : options_(options), index_(index), variables_(variables), context_(context), use_(use) {}

  // Summarises all renderings of one local chart.
  struct ChartUse {
    bool has_release = false;
    // True if every rendering lacked a dependency that was not downloaded.
    bool lacks_dependency = true;
    // The absolute paths of the values files that were used.
    std::set<std::string> values_files;
  };
  // A chart or path that may deploy more than was rendered.
  struct Unchecked {
    // The path of the chart or directory, as messages show it. For a remote chart, it is the path
    // that defines the release.
    std::string source;
    UncheckedReason reason;
    // The release that deploys `source`. Its `kind` is empty if there is no such release.
    input::Document release = {};
  };
  // What a release deploys with one chart, or with all its paths.
  struct Deployment {
    // These have the same meaning as in RenderContext::Installer.
    input::Document declared;
    input::Document expanded;
    // The release whose Flux variables were substituted in this one. Its name may be empty.
    Deployer parent;
    // The deployments of one release have the same number.
    std::size_t number = 0;
    std::vector<UncheckedReason> unchecked;  // as in ReleasePlan
    bool is_chart = false;
    std::string chart = {};            // the absolute directory of a local chart
    std::set<std::string> parts = {};  // as in ReleasePlan::Path
    bool has_edits = false;            // the release has values or patches of its own
    // False if a build has failed, or if the release could not be planned.
    bool is_rendered = true;
    // The rendered texts, and the files that are deployed as they are written.
    std::vector<input::InputFile> files = {};
  };
  // Limits the rendering to a part of what the releases deploy.
  struct Selection {
    // Takes the place of PlanRelease. It returns nullopt for a release that is of no interest.
    std::function<std::optional<ReleasePlan>(const input::Document&, const VariableScope*)> plan;
    // Returns true if the kustomization in this absolute directory is of interest.
    std::function<bool(const std::string&)> needs;
  };
  // Call it before Run, which then also fills Output::deployments.
  void Select(Selection selection) { selection_ = std::move(selection); }

  struct Output {
    // The rendered texts, and the input files that needed no rendering.
    std::vector<input::InputFile> files;
    // The inputs that were dropped from `files`, because releases deploy them only with changes.
    std::vector<std::string> replaced;
    std::vector<std::string> empty_charts;
    // The templates that rendered without their policy, binding or exception. It is filled only for
    // policy inputs.
    std::set<std::string> unrendered_policies;
    // The keys are the charts' directories, as messages show them.
    std::map<std::string, ChartUse> local_charts;
    // The output of each Helm run, which is also in `files`.
    std::vector<std::vector<input::InputFile>> installations;
    // The failures that are not already listed in `unchecked`.
    base::ErrorList errors;
    std::vector<Unchecked> unchecked;
    std::vector<Deployment> deployments;
  };
  // Renders the kustomizations and charts that `sorted` lists and those that releases deploy, and
  // adds the output to the index. A chart that no release installs gets its default values and any
  // from the command line.
  //
  // `written` holds all files that were found in the repository. `files` holds those that remain
  // without the files that belong to a chart or kustomization.
  Output Run(std::vector<input::InputFile> files, std::span<const input::InputFile> written,
             const FoundFiles::Sorted& sorted);

 private:
  using Texts = base::Result<Rendering>;
  // The release for which a build runs. `declared` and `expanded` have the same meaning as in
  // RenderContext::Installer, and are empty for a chart that no release installs.
  struct Release {
    input::Document declared;
    input::Document expanded;
    // The chart's values, which are recorded as unchecked if the chart cannot be fully rendered.
    ReleaseValues values = {};
  };
  // One run of Helm or Kustomize, which several releases may share.
  struct Build {
    void Add(Release one);

    std::function<Texts()> run;  // may be called on any thread
    std::string source;          // the path that is built, as messages show it
    std::string release;
    std::string ns;
    bool is_chart = false;
    // True for a remote chart. `source` is then the path that defines the release.
    bool is_remote = false;
    // Holds the ReleaseId of each release that deploys this Kustomize build.
    std::set<std::string> owners = {};
    std::vector<UnknownField> unknown = {};
    // The absolute path that defines the release. It is empty for a chart.
    std::string declared_in = {};
    // The files and directories that the output replaces.
    std::set<std::string> parts = {};
    // True if the release may pass values that Portcullis cannot apply.
    bool has_other_values = false;
    std::vector<std::string> values_files = {};
    // The changes that the release `editor` makes, as a kustomization in JSON.
    std::string edits = {};
    input::Document editor = {};
    std::vector<Release> releases = {};
    std::vector<Deployer> deployers = {};
  };
  struct PlannedRelease {
    Release release;
    Deployer parent;
    ReleasePlan plan;
    // The build of each chart, and then that of each path. A path that needs none has null.
    std::vector<const Build*> builds;
  };
  // One pass of rendering: the builds that the releases known so far need.
  struct Round {
    // A build's key combines everything that its output depends on.
    std::map<std::string, Build> builds;
    // Maps each source path to the releases that deploy it, even if it needs no build.
    std::map<std::string, std::vector<Deployer>> deployers;
    std::set<std::string> charts;
    std::set<std::string> changed;  // paths that a release deploys with changes
    std::set<std::string> unchanged;
    // The files that must still be searched for CRDs before a chart is rendered.
    std::span<const input::InputFile> unscanned;
    std::vector<PlannedRelease> releases;  // filled only after Select
  };

  std::function<base::Result<std::string>()> BuilderOf(const std::string& directory,
                                                       const std::string& edits);
  bool BuildKustomizations(const std::vector<std::string>& directories);
  Round Plan(const std::vector<input::InputFile>& files, const FoundFiles::Sorted& sorted);
  void AddRelease(input::Document release, const std::set<std::string>& bases, Round& round);
  // Returns the builds, as PlannedRelease lists them.
  std::vector<const Build*> AddPlan(const ReleasePlan& plan, const Release& planned,
                                    const std::string& owner,
                                    const std::vector<Deployer>& deployers,
                                    const std::set<std::string>& bases, Round& round);
  // Returns the release's name and directory, once for each cluster that deploys it. `scope` holds
  // the Flux variables that were substituted in the release, or is null.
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

  // These functions record what could not be rendered. They are defined in unrendered_releases.cc.
  void AddUnrendered(const Round& round, Output& output);
  void AddUnchecked(const Build& build, const UncheckedReason& cause, Output& output);
  void AddFailure(const Build& build, base::Error error, Output& output);

  // These functions fill Output::deployments. They are defined in release_deployments.cc.
  void AddDeployments(const Round& round, Output& output);
  void AddUnchangedPath(const std::string& path, bool is_shown_whole, Deployment& deployment);

  const SearchOptions& options_;
  GitOpsIndex& index_;
  FluxVariables& variables_;
  RenderContext& context_;
  InputUse use_;
  // The inputs before any release changes them. A kustomization has an empty text until it is
  // built.
  std::vector<input::InputFile> sources_;
  std::set<std::string> unbuilt_;
  // The errors of BuildKustomizations.
  base::ErrorList errors_;
  // The results of finished builds, under the keys of Round::builds.
  std::map<std::string, Texts> built_;
  std::optional<Selection> selection_;
  // What each build has added to Output::files for an installation, under the same keys.
  std::map<std::string, std::vector<input::InputFile>> files_of_builds_;
  // The names and sizes of the files that ScanCrds has read.
  std::set<std::pair<std::string, std::uint64_t>> scanned_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASE_RENDERER_H_
