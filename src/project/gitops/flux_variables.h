#ifndef PORTCULLIS_PROJECT_GITOPS_FLUX_VARIABLES_H_
#define PORTCULLIS_PROJECT_GITOPS_FLUX_VARIABLES_H_

// Finds the Flux Kustomizations that deploy a file, and substitutes their `postBuild` variables in
// its objects. If dev and prod both deploy a Deployment with `replicas: ${COUNT}` and give
// different values, the Deployment has two variants.
//
// A release is a Flux or Argo CD object that deploys other objects, such as a HelmRelease or an
// Application. A scope is the set of variables of one Kustomization. Not thread-safe.

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "project/gitops/flux_refusals.h"
#include "project/gitops/gitops_index.h"
#include "project/gitops/substitution.h"

namespace portcullis::project {

// Returns a key that identifies the release within a run: its file, namespace and name.
std::string ReleaseId(const input::Document& release);
// Returns the release's name, and the absolute directory that defines it.
Deployer DeployerOf(const input::Document& release);

// Substitutes the variables of `scope` in the object, except those that come from Secrets.
doc::Value WithoutSecretVariables(const doc::Value& written, VariableScope scope,
                                  base::Arena& arena);

// Returns false if substituting variables cannot change the document, whatever their values.
bool HasVariables(const input::Document& document, base::Arena& arena);

class FluxVariables {
 public:
  // `index` must outlive this object. `overrides` are the NAME=VALUE arguments of --flux-var, which
  // take precedence over the values in the repository.
  FluxVariables(GitOpsIndex& index, std::span<const std::string> overrides);

  // Returns each distinct variant of the object. The list is empty if there is nothing to
  // substitute.
  std::vector<Substituted> Variants(const input::Document& document, base::Arena& arena);

  // Returns one variant for each scope that applies to the object, even if some variants are equal.
  std::vector<Substituted> VariantsByScope(const input::Document& document, base::Arena& arena);

  // Returns the fields of the document that keep a Kustomization from being built.
  std::vector<RefusedField> RefusedFieldsOf(const input::Document& document);
  // Returns a warning for each variable name that Flux refuses in the Kustomizations that deploy
  // the document, and in the document itself if it is one.
  base::ErrorList RefusedNamesOf(const input::Document& document);

  // Returns true if a Flux Kustomization applies the objects of this file or rendered output.
  bool Deploys(std::string_view input);

  // Drops the cached Kustomizations. Call it after the index has changed.
  void Invalidate() { is_loaded_ = false; }
  // Declares that the rendered output called `name` comes from Helm, so Flux substitutes nothing in
  // it. `unknown` lists the variables in the HelmRelease's values that could not be resolved. If
  // the chart copies such a `${VAR}` into a field, that field's value counts as unknown.
  void AddHelmOutput(const std::string& name, std::span<const UnknownField> unknown);

  // Declares that only the Kustomizations in `owners` supply variables to the rendered output
  // called `name`. Each owner is a result of ReleaseId.
  void SetOwners(const std::string& name, std::set<std::string> owners) {
    owners_[name] = std::move(owners);
  }

 private:
  struct Release {
    GitOpsIndex::Object object;
    const VariableScope* scope = nullptr;  // null if the Kustomization substitutes nothing
    bool has_path = false;
    bool is_path_guessed = false;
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
  // The scope for files to which no `postBuild` applies. It holds only the overrides.
  VariableScope fallback_;
  bool is_loaded_ = false;
  std::vector<Release> kustomizations_;
  Roots roots_{index_.graph()};
  std::deque<VariableScope> scopes_;
  // The empty scopes of releases that substitute nothing, keyed by the release's file.
  std::map<std::string, VariableScope> plain_;
  std::map<std::string, VariableScope, std::less<>> helm_outputs_;
  std::map<std::string, std::set<std::string>, std::less<>> owners_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_FLUX_VARIABLES_H_
