#ifndef PORTCULLIS_PROJECT_GITOPS_SUBSTITUTION_H_
#define PORTCULLIS_PROJECT_GITOPS_SUBSTITUTION_H_

// Replaces `${VAR}` in one object, as the `postBuild` step of a Flux Kustomization does
// (docs/gitops.md). With COUNT=3, `replicas: ${COUNT}` becomes `replicas: 3`. Some values exist
// only in the cluster, so the result also lists the fields that could not be determined.

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::project {

// Identifies a release: a Flux or Argo CD object that deploys other objects. Clusters often use the
// same release name, so the directory that defines the release, such as clusters/prod, is included.
struct Deployer {
  std::string name = {};
  std::string directory = {};
  // The directory that older Portcullis versions wrote for this release into a baseline (the
  // committed file of accepted findings). It is empty if it equals `directory`.
  std::string former_directory = {};

  auto operator<=>(const Deployer&) const = default;
};

// The releases that deploy an object. Dev and prod may deploy the same file with different
// variables or patches, and so produce different forms of the object.
struct Deployers {
  // The releases that produce exactly this form of the object.
  std::vector<Deployer> of_form = {};
  // The releases that deploy the object's file or chart, in any form.
  std::vector<Deployer> of_source = {};
  // True if the lists cover the whole repository, and not only the paths that the run checks.
  bool are_all = false;
};

// The variables that apply to a file, usually from the `postBuild` of one Flux Kustomization.
struct VariableScope {
  enum class Mode : std::uint8_t {
    // Substitutes in every field.
    kAll,
    // Substitutes only in fields where `${VAR}` would be invalid, such as the integer `replicas`.
    // This mode is for files to which no known `postBuild` applies.
    kTypedFields,
    // Treats only the names in `values` as variables. This mode is for Helm output, where any other
    // `${...}` is ordinary text.
    kListed,
  };
  Mode mode = Mode::kAll;
  // Maps each variable to its value, or to nullopt if the value is unreadable, as when encrypted.
  std::map<std::string, std::optional<std::string>, std::less<>> values;
  // Describes a source of variables that could not be read, such as a ConfigMap in `substituteFrom`
  // that is not in the repository. It is empty if all sources were read.
  std::string missing_source;
  // The variables that the missing source cannot override, because a later source sets them.
  std::set<std::string, std::less<>> certain;
  // The files that define the variables.
  std::vector<std::string> files;
  // The Secrets in `substituteFrom`, whose values callers must mask.
  std::vector<doc::Value> secrets;
  // The release that the variables belong to. Its name is empty if there is none.
  Deployer release = {};
  // True if the repository shows that this Flux Kustomization substitutes in the file. It is false
  // if the Kustomization's path was guessed.
  bool is_known = false;
  // A warning for each variable whose name Flux refuses.
  base::ErrorList refused_names = {};
};

// A field that uses a variable whose value is unknown. In the substituted object, a string field
// keeps its `${VAR}`, and any other field gets a placeholder of its type, such as 1 or false.
struct UnknownField {
  doc::Path path;
  std::string variable;
  // The known text before the first and after the last unknown variable. For `app-${ENV}.example`,
  // `prefix` is "app-" and `suffix` is ".example".
  std::string prefix;
  std::string suffix;
  bool is_string = true;
};

// A field whose value in the cluster may differ from the substituted one, with an explanation for
// the user.
struct UnresolvedVariable {
  doc::Path path;
  std::string reason;
};

// An object after substitution.
struct Substituted {
  doc::Value object;
  // The variables that were applied. It is null if there was nothing to substitute.
  const VariableScope* scope = nullptr;
  std::vector<UnknownField> unknown;
  // Lists every field of `unknown`, and other uncertain fields, such as those that a missing source
  // may override.
  std::vector<UnresolvedVariable> unresolved;
  // The values that replaced variables.
  std::vector<std::string> inserted;
  // The releases that deploy `object`. FluxVariables::Variants fills this in; Substitute does not.
  Deployers deployers = {};
};

// Flux substitutes nothing in an object that has this label or annotation with the value
// "disabled".
inline constexpr std::string_view kSubstituteMark = "kustomize.toolkit.fluxcd.io/substitute";
bool IsSubstitutionDisabled(const doc::Value& object);

// Returns the text with its variables replaced, or nullopt if the cluster may give another result.
std::optional<std::string> SubstituteIfCertain(std::string_view text, const VariableScope& scope);

// Returns `object` with the variables of `scope` substituted. The result points into `scope` and
// `arena`. This is a pure function.
Substituted Substitute(const doc::Value& object, const VariableScope& scope, base::Arena& arena);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_SUBSTITUTION_H_
