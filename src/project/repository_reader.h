#ifndef PORTCULLIS_PROJECT_REPOSITORY_READER_H_
#define PORTCULLIS_PROJECT_REPOSITORY_READER_H_

// Turns command-line paths into the texts that a deployment would apply: searches directories,
// renders kustomizations, releases and charts, and records what became of each file. Policies,
// resources and lookup data all take this route. One thread.

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "project/coverage/repairs.h"
#include "project/discovery/found_files.h"
#include "project/files/search.h"
#include "project/git/revisions.h"
#include "project/gitops/flux_variables.h"
#include "project/gitops/gitops_index.h"
#include "project/gitops/release_renderer.h"
#include "project/gitops/release_revisions.h"
#include "project/gitops/releases.h"

namespace portcullis::project {

class RepositoryReader {
 public:
  explicit RepositoryReader(const SearchOptions& options);

  // The files to read. Rendered texts live as long as this reader.
  std::vector<input::InputFile> Expand(std::span<const std::string> paths, InputUse use,
                                       input::Diagnostics& problems);

  // The document with its Flux variables substituted; empty if it has none.
  std::vector<Substituted> Variants(const input::Document& document, base::Arena& arena);
  bool IsDeployedByFlux(std::string_view input) {
    return options_.gitops && variables_.Deploys(input);
  }
  // Returns the Flux or Argo CD releases that deploy the document. `variant` is one result of
  // Variants, or empty.
  Deployers DeployersOf(const input::Document& document, const Substituted& variant);
  // Whether Helm, Kustomize, Flux or a program that pipes into Portcullis has produced the input.
  // Such a tool may have copied Secret values into it.
  bool IsMadeByTool(std::string_view input) {
    return IsRendered(input) || IsDeployedByFlux(input) || !IsFile(std::string(input));
  }
  // Whether Flux, or an Argo CD Application with that sync option, deploys the object with
  // server-side apply.
  bool IsAppliedServerSide(const input::Document& document);
  // Whether Flux deploys the object, and nothing may give it a namespace on the way.
  bool GetsNoNamespace(const input::Document& document);

  // If the document deploys objects that this run does not see, records that and returns true.
  // With `changed`, only if it deploys one of those files or takes values from one.
  bool NoteUncheckedRelease(const input::Document& document, InputUse use,
                            const ChangedFiles* changed = nullptr);

  // If `error` is about the output of a release's chart, this records the release as failed.
  // Returns true only if a baseline accepts that failure.
  bool AcceptsUnreadableOutput(const base::Error& error);

  // The unbuilt kustomization or release that may repair the field; empty if there is none.
  std::string RepairerOf(const input::Document& document, const InvalidField& field);
  // The paths in this repository that a release names, that do not exist, and that nothing may
  // repair.
  std::vector<MissingPath> MissingPathsOf(const input::Document& document);
  // Where a field of Kustomize's output is written, or the release of a remote chart's object.
  std::optional<base::SourceSpan> OriginOf(const input::Document& document, std::string_view path) {
    return context_.origins.Locate(document, doc::ParsePath(path).value_or({}));
  }
  // Removes the hash that a Kustomize generator has added to the name of a ConfigMap or Secret.
  std::string_view WithoutHash(const input::Document& document, std::string_view name) {
    return context_.origins.WithoutHash(document, name);
  }
  // Adds to `changed` every file that a changed or deleted kustomization, chart or release
  // includes. Returns the files that were added only because of a release.
  PathSet AddIncludedFiles(ChangedFiles& changed);
  // Whether the input has changed, or a file that it is rendered from.
  bool HasChanged(std::string_view input, const ChangedFiles& changed);

  // Charts that are rendered from now on see that the cluster serves this kind.
  void AddServedKind(std::string_view group, std::string_view version, std::string_view kind) {
    AddApiVersion(group, version, kind, context_.api_versions);
  }

  // Declares that the cluster serves only the kinds passed to AddServedKind.
  void CompleteServedKinds() { context_.knows_all_apis = true; }

  // Summaries of what was skipped, assumed or left unchecked. With `lists` each file is named.
  base::ErrorList Notes(bool lists) const;
  bool renders() const { return options_.render; }
  FoundFiles& found() { return found_; }
  Graph& graph() { return graph_; }

 private:
  Deployers DeployersAsWritten(std::string_view input);
  void ReadOutsideKustomizations(const InputPaths& inputs);
  void Render(const FoundFiles::Sorted& sorted, std::span<const input::InputFile> written,
              InputUse use, const InputPaths& inputs, std::vector<input::InputFile>& files,
              input::Diagnostics& problems);
  void ReportFailedBuild(base::Error error, InputUse use, input::Diagnostics& problems);
  void RecordUnrendered(const ReleaseRenderer::Unchecked& unchecked, InputUse use,
                        input::Diagnostics& problems);
  void ReportMissing(const FoundFiles::Sorted& sorted, input::Diagnostics& problems);
  void RecordHidden(std::span<const std::string> paths, const std::vector<input::InputFile>& files);
  void RecordEmptySubmodules(const InputPaths& inputs);
  void ReportRepeats(const InputPaths& inputs, const std::vector<input::InputFile>& files,
                     input::Diagnostics& problems);
  void ReportObstacles(input::Diagnostics& problems);
  void RecordChangedBases(const FoundFiles::Sorted& sorted,
                          const std::vector<input::InputFile>& files);
  std::vector<UncheckedReason> WhyUnchecked(const input::Document& release);
  // For one release that is no expanded set. `patched_by` is the file of a patch that was not
  // applied to it, or empty.
  std::vector<UncheckedReason> WhyUnchecked(const input::Document& release,
                                            const std::string& patched_by);

  SearchOptions options_;
  SearchFilter filter_;
  Graph graph_;
  FoundFiles found_;
  GitOpsIndex index_;
  FluxVariables variables_;
  std::set<std::string> bases_;  // see FoundFiles::Sorted
  // By the absolute path of each file and directory that a release deploys.
  std::optional<std::map<std::string, Deployers>> deployers_as_written_;
  Repairs repairs_;
  MissingPaths missing_paths_;
  RenderContext context_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_REPOSITORY_READER_H_
