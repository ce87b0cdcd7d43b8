#ifndef PORTCULLIS_PROJECT_POLICIES_POLICY_CHOICE_H_
#define PORTCULLIS_PROJECT_POLICIES_POLICY_CHOICE_H_

// Decides which documents among the policy inputs a run judges with (docs/gitops.md, "Policies come
// from their release"). It starts from the *plain* documents, which the inputs give by themselves.
// It replaces those that a Flux or Argo CD release deploys with the release's output, and leaves
// out those of other environments.
//
// If the repository's clusters get different policies, each distinct set is a *version*. One choice
// holds one version, and callers make a run for each. Not thread-safe.

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "input/document_stream.h"
#include "project/policies/environment_scope.h"
#include "project/policies/policy_releases.h"

namespace portcullis::project {

struct ChosenDocument {
  input::Document document;
  // The same document without its release. It is null if only the release's output has it.
  const input::Document* plain = nullptr;
  // The document with its release's Flux variables. It is nullopt if no release was rendered for
  // it.
  std::optional<Substituted> deployed = {};
  std::string file = {};  // the absolute path of its source; it may be empty for other documents

  const doc::Value& object() const { return deployed ? deployed->object : document.root; }
};

class PolicyChoice {
 public:
  // `plain` has the documents that `paths` have given. `releases` is null without rendering. All
  // but the two lists must outlive this object.
  PolicyChoice(std::span<const std::string> paths, std::vector<input::Document> plain,
               const SearchOptions& options, Graph& graph, Origins& origins,
               PolicyReleases* releases);

  // The documents of the version SearchOptions::policy_version.
  const std::vector<ChosenDocument>& chosen() const { return chosen_; }
  // For each version, the names of the clusters that get it. There is at least one version. A name
  // is the same in each checkout of the repository.
  const std::vector<std::vector<std::string>>& versions() const { return names_; }
  // The policies, bindings and exceptions of all versions and environments.
  const std::vector<input::Document>& known() const { return known_; }

  // Returns a note for each release of this version that changes a policy, or that is not rendered.
  base::ErrorList Notes() const;
  // The errors in the output of the releases' charts.
  const input::Diagnostics& problems() const { return problems_; }
  // Returns the releases of this version that were not fully rendered, and the failed builds.
  std::vector<ReleaseRenderer::Unchecked> Unchecked() const;

  // Returns the release that deploys from the directory of a plain document, if no release deploys
  // the document itself and the user has not named its file. Returns null otherwise.
  const input::Document* ReleaseThatOmits(const input::Document& document);
  // Returns true if only some environments have the document, and this run has no environment.
  bool IsOnlyForEnvironments(const input::Document& document);
  // Returns true if the document is a release that deploys policies.
  bool DeploysPolicies(const input::Document& document) const;

 private:
  // What one PolicyDeployment does to the policies.
  struct Effect {
    const PolicyDeployment* deployment;
    std::set<const input::Document*> replaced = {};  // the plain documents that it decides about
    std::vector<ChosenDocument> documents = {};
  };
  using Cluster = std::vector<const Effect*>;

  // Returns the absolute path of the file or template that the document comes from.
  const std::string& FileOf(const input::Document& document);
  bool MattersToPolicies(std::string_view api_version, std::string_view kind) const;
  bool Replaces(const PolicyDeployment& deployment, const input::Document& plain);
  std::vector<input::InputFile> FilesToRead(const PolicyDeployment& deployment);
  bool IsTaken(const PolicyDeployment& deployment, const std::string& file);
  Effect EffectOf(const PolicyDeployment& deployment);
  void FindVersions();
  std::vector<ChosenDocument> DocumentsOf(const Cluster& cluster);
  void FindOmitted();
  // Returns what the release does to the policies, or an empty string if it changes none.
  std::string Describe(const Effect& effect) const;

  const SearchOptions& options_;
  Graph& graph_;
  Origins& origins_;
  PolicyReleases* releases_;
  EnvironmentScope scope_;
  std::vector<input::Document> plain_;
  std::map<std::uint64_t, std::string> files_;  // caches FileOf, by the address of the object
  std::set<std::string> named_;                 // the files that the user has named
  std::set<std::string> built_parts_;  // all that the plain kustomizations with policies include
  std::set<std::string, std::less<>> data_kinds_ = {"ConfigMap"};  // and each `paramKind`
  std::deque<input::DocumentStream> streams_;
  input::Diagnostics problems_;
  std::deque<Effect> effects_;
  std::set<const input::Document*> replaced_;  // by any of `effects_`
  // The effects whose exceptions belong to other environments.
  std::set<const Effect*> foreign_;
  Cluster cluster_;  // the effects of all clusters that get this version
  std::vector<ChosenDocument> chosen_;
  std::vector<std::vector<std::string>> names_ = {{}};
  std::vector<input::Document> known_;
  std::map<std::string, const input::Document*> omitted_;  // the releases, by the omitted file
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_POLICIES_POLICY_CHOICE_H_
