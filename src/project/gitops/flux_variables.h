#ifndef PORTCULLIS_PROJECT_GITOPS_FLUX_VARIABLES_H_
#define PORTCULLIS_PROJECT_GITOPS_FLUX_VARIABLES_H_

// Decides which Flux Kustomizations deploy a file, and with which `postBuild` variables. A file
// that several clusters share has one variant for each distinct result. One thread.

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "project/gitops/gitops_index.h"
#include "project/gitops/substitution.h"

namespace portcullis::project {

// A key for a release that is unique in the run: its file, namespace and name.
std::string ReleaseId(const input::Document& release);
// Returns the release's name, and the absolute directory that defines it.
Deployer DeployerOf(const input::Document& release);

// Substitutes the variables of `scope` in the object, except those that come from Secrets.
doc::Value WithoutSecretVariables(const doc::Value& written, VariableScope scope,
                                  base::Arena& arena);

class FluxVariables {
 public:
  // `index` is borrowed. `overrides` are NAME=VALUE.
  FluxVariables(GitOpsIndex& index, std::span<const std::string> overrides);

  // The object as each Kustomization deploys it; empty if it has no variables.
  std::vector<Substituted> Variants(const input::Document& document, base::Arena& arena);

  // Like Variants, but returns one variant for each Kustomization, even if some are equal.
  std::vector<Substituted> VariantsByScope(const input::Document& document, base::Arena& arena);

  // Whether a Kustomization applies the objects of this file or rendered output.
  bool Deploys(std::string_view input);

  // Call after the index has changed.
  void Invalidate() { is_loaded_ = false; }
  // Marks the rendered input `name` as Helm output, in which Flux substitutes nothing. `unknown`
  // are the variables without a value in the HelmRelease's values, which the chart may have copied.
  void AddHelmOutput(const std::string& name, std::span<const UnknownField> unknown);

  // Restricts the rendered input `name` to the variables of these Kustomizations, each a ReleaseId.
  void SetOwners(const std::string& name, std::set<std::string> owners) {
    owners_[name] = std::move(owners);
  }

 private:
  struct Release {
    GitOpsIndex::Object object;
    const VariableScope* scope = nullptr;  // null without postBuild
    bool has_path = false;
  };

  void Load();
  void AddPath(std::size_t number, const std::string& directory, const doc::Value& spec);
  void ResolvePath(std::size_t number, bool guesses);
  Substituted PostBuildOf(const Release& kustomization);
  doc::Value AsDeployed(const GitOpsIndex::Object& source);
  const VariableScope* MakeScope(const Release& kustomization);
  std::vector<const VariableScope*> ScopesOf(std::string_view input);

  GitOpsIndex& index_;
  base::Arena arena_;
  VariableScope fallback_;  // for files without a postBuild; holds the overrides
  bool is_loaded_ = false;
  std::vector<Release> kustomizations_;
  Roots roots_{index_.graph()};
  std::deque<VariableScope> scopes_;
  std::map<std::string, VariableScope> plain_;  // of releases that substitute nothing, by file
  std::map<std::string, VariableScope, std::less<>> helm_outputs_;
  std::map<std::string, std::set<std::string>, std::less<>> owners_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_FLUX_VARIABLES_H_
