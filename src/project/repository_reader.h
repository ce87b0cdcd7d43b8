#ifndef PORTCULLIS_PROJECT_REPOSITORY_READER_H_
#define PORTCULLIS_PROJECT_REPOSITORY_READER_H_

// The entry point for reading a repository. It turns command-line paths into the manifests that
// would reach the cluster: it searches directories, renders kustomizations and charts, and records
// what it skipped or could not check. Policies, resources and the objects that policies look up are
// all read this way.
//
// A release is a Flux or Argo CD object that deploys other objects, such as a HelmRelease or an
// Application. A parameter called `input` is the name of a file or rendered text that Expand has
// returned. Not thread-safe.

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "project/coverage/repairs.h"
#include "project/coverage/undeployed_files.h"
#include "project/discovery/found_files.h"
#include "project/files/search.h"
#include "project/git/revisions.h"
#include "project/gitops/flux_variables.h"
#include "project/gitops/gitops_index.h"
#include "project/gitops/release_renderer.h"
#include "project/gitops/release_revisions.h"
#include "project/gitops/releases.h"
#include "project/graph/built_policies.h"
#include "project/policies/policy_choice.h"

namespace portcullis::project {

class RepositoryReader {
 public:
  explicit RepositoryReader(const SearchOptions& options);

  // Returns the files at or below `paths`. With --render, rendered texts replace the files of
  // charts and kustomizations. Those texts live as long as this reader.
  std::vector<input::InputFile> Expand(std::span<const std::string> paths, InputUse use,
                                       input::Diagnostics& problems);

  // Makes Expand take standard input and other pipes from `earlier`, which has read them.
  void ReusePipesOf(const RepositoryReader& earlier) { earlier_pipes_ = earlier.pipes_; }

  // Decides which of the documents count, and how their releases change them. `documents` are
  // those of the files that the last call of Expand has returned for the policies at `paths`.
  PolicyChoice& ChoosePolicies(std::span<const std::string> paths,
                               std::vector<input::Document> documents);
  // Returns what PolicyChoice::versions returns for the last choice.
  std::vector<std::vector<std::string>> PolicyVersions() const;
  // Returns the files and directories that decide how releases deploy the policies.
  std::set<std::string> PolicyDependencies() const;
  // Records the releases of the policies that could not be rendered. Call it after the manifests
  // were checked, because a release among those may have been recorded already.
  void RecordUncheckedPolicyReleases();
  BuiltPolicies& built_policies() { return built_policies_; }

  // Returns the kustomization in or below whose directory the file lies, if no build includes the
  // file and nothing else deploys it. Returns null otherwise, and always without --render.
  const Kustomization* KustomizationThatOmits(std::string_view input);
  // With --render, returns the files that were found among the policies, as they are written.
  const std::vector<std::string>& written_policy_files() const { return written_policy_files_; }

  // Substitutes Flux variables in the document, and returns each distinct result, such as one for
  // dev and one for prod. The list is empty if there is nothing to substitute.
  std::vector<Substituted> Variants(const input::Document& document, base::Arena& arena);
  // Returns warnings if Flux certainly cannot build the document, or the Kustomization that it is,
  // because of their variables.
  base::ErrorList FluxRefusalsOf(const input::Document& document, base::Arena& arena);
  bool IsDeployedByFlux(std::string_view input) {
    return options_.gitops && variables_.Deploys(input);
  }
  // Returns the releases that deploy the document. `variant` is one result of Variants, or a
  // default-constructed value if there were none.
  Deployers DeployersOf(const input::Document& document, const Substituted& variant);
  // Returns true if Helm, Kustomize, Flux or a program that pipes into Portcullis processes the
  // input. Such a tool may have copied Secret values into it.
  bool IsMadeByTool(std::string_view input) {
    return IsRendered(input) || IsDeployedByFlux(input) || !IsFile(std::string(input));
  }
  // Returns true if the object is deployed with server-side apply: by Flux, or by an Argo CD
  // Application with `ServerSideApply=true`.
  bool IsAppliedServerSide(const input::Document& document);
  // Returns true if Flux deploys the object, the object has no namespace, and no kustomization or
  // release may give it one.
  bool GetsNoNamespace(const input::Document& document);

  // If the document is a release that deploys objects that this run does not see, records it as
  // unchecked and returns true. If `changed` is given, releases that cannot depend on any of those
  // files are ignored.
  bool NoteUncheckedRelease(const input::Document& document, InputUse use,
                            const ChangedFiles* changed = nullptr);

  // If `error` is about the output of a release's chart, records the release as failed. Returns
  // true only if a baseline (the committed file of accepted findings) accepts that failure.
  bool AcceptsUnreadableOutput(const base::Error& error);

  // Returns the name of an overlay, release or values file that the run has not applied, and that
  // may correct the invalid field. Returns an empty string if there is none.
  std::string RepairerOf(const input::Document& document, const InvalidField& field);
  // Returns the paths that the release `document` names in this repository, but that do not exist.
  // A path that an overlay may patch is left out.
  std::vector<MissingPath> MissingPathsOf(const input::Document& document);
  // Returns the file and line that set the field `path` of an object that Kustomize built. For an
  // object from a remote chart, returns the location of its release.
  std::optional<base::SourceSpan> OriginOf(const input::Document& document, std::string_view path) {
    return context_.origins.Locate(document, doc::ParsePath(path).value_or({}));
  }
  // Removes the hash that a Kustomize generator has added to the name of a ConfigMap or Secret.
  std::string_view WithoutHash(const input::Document& document, std::string_view name) {
    return context_.origins.WithoutHash(document, name);
  }

  // Returns true if one of the functions above has consulted other files about an object of this
  // input, or if other files decide how the input is read.
  bool DependsOnOtherFiles(const std::string& input) const {
    return dependent_.contains(input) || found_.HasActions(input);
  }

  // Adds the kind to `.Capabilities.APIVersions` for the charts that are rendered from now on.
  void AddServedKind(std::string_view group, std::string_view version, std::string_view kind) {
    AddApiVersion(group, version, kind, context_.api_versions);
  }

  // Declares that the cluster serves only the kinds passed to AddServedKind.
  void CompleteServedKinds() { context_.knows_all_apis = true; }

  // Returns notes on what was skipped, assumed or left unchecked. If `lists` is set, they name each
  // file.
  base::ErrorList Notes(bool lists) const;
  // Returns the templates that have left out a policy since the last call, as messages show them.
  std::vector<std::string> TakeUnrenderedPolicies() {
    return std::exchange(unrendered_policies_, {});
  }
  const SearchOptions& options() const { return options_; }
  bool renders() const { return options_.render; }
  FoundFiles& found() { return found_; }
  Graph& graph() { return graph_; }
  BuildCache& builds() { return context_.builds; }
  GitOpsIndex& index() { return index_; }
  FluxVariables& variables() { return variables_; }

 private:
  Deployers DeployersAsWritten(std::string_view input);
  std::vector<input::InputFile> FindFiles(std::span<const std::string> paths,
                                          input::Diagnostics& problems);
  // Returns false if a build has failed.
  bool Render(std::span<const std::string> paths, const FoundFiles::Sorted& sorted,
              std::span<const input::InputFile> written, InputUse use, const InputPaths& inputs,
              std::vector<input::InputFile>& files, input::Diagnostics& problems);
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
  // Returns the reasons why one release, or one Application generated by an ApplicationSet, is not
  // fully checked. `patched_by` is the file of an unapplied patch to the release, or empty.
  std::vector<UncheckedReason> WhyUnchecked(const input::Document& release,
                                            const std::string& patched_by);

  SearchOptions options_;
  SearchFilter filter_;
  Graph graph_;
  FoundFiles found_;
  GitOpsIndex index_;
  FluxVariables variables_;
  // The absolute directories of kustomizations that are built only as part of other kustomizations.
  std::set<std::string> bases_;
  // Maps the absolute path of each deployed file and directory to the releases that deploy it.
  std::optional<std::map<std::string, Deployers>> deployers_as_written_;
  // The templates among the policy inputs that rendered without their policy, as messages show
  // them.
  std::vector<std::string> unrendered_policies_;
  // The inputs for which other files were consulted (see DependsOnOtherFiles).
  std::set<std::string> dependent_;
  std::vector<std::string> written_policy_files_;
  UndeployedFiles undeployed_{index_, found_};
  Repairs repairs_;
  MissingPaths missing_paths_;
  RenderContext context_;
  // These have an element for each list of policy paths. The first stays empty without --render.
  std::deque<PolicyReleases> policy_releases_;
  std::deque<PolicyChoice> policy_choices_;
  BuiltPolicies built_policies_{found_.origins()};
  bool has_recorded_policy_releases_ = false;
  // The pipes among the resources and other inputs, by path. They can be read only once.
  std::map<std::string, input::InputFile> pipes_;
  std::map<std::string, input::InputFile> earlier_pipes_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_REPOSITORY_READER_H_
