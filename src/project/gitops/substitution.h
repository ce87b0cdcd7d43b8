#ifndef PORTCULLIS_PROJECT_GITOPS_SUBSTITUTION_H_
#define PORTCULLIS_PROJECT_GITOPS_SUBSTITUTION_H_

// Flux's post-build substitution of `${VAR}` in one object (docs/gitops.md). It works on parsed
// values, so findings keep their line and column. Pure functions.

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/arena.h"
#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::project {

// A release, as a baseline names it. Clusters often use the same name, so its directory counts too.
struct Deployer {
  std::string name = {};
  std::string directory = {};
  std::string former_directory =
      {};  // that earlier baselines name instead; empty if it is the same

  auto operator<=>(const Deployer&) const = default;
};

// The releases that deploy one manifest or chart. Their variables and patches may differ, so one
// source can give several forms of an object.
struct Deployers {
  std::vector<Deployer> of_form = {};    // those that deploy this form of it
  std::vector<Deployer> of_source = {};  // those that deploy any form
  bool are_all = false;                  // none is missing because it lies outside the inputs
};

// The variables that apply to a file.
struct VariableScope {
  enum class Mode : std::uint8_t {
    kAll,
    // No postBuild is known for the file: only fields that cannot hold `${...}` are substituted.
    kTypedFields,
    // Helm output: only the listed variables, which came in through values, are variables.
    kListed,
  };
  Mode mode = Mode::kAll;
  // A variable without a value is defined but unreadable, for example encrypted.
  std::map<std::string, std::optional<std::string>, std::less<>> values;
  // A ConfigMap or Secret of `substituteFrom` that could not be read. It may override any default,
  // and any variable that is not in `certain`.
  std::string missing_source;
  std::set<std::string, std::less<>> certain;
  std::vector<std::string> files;   // that define the values
  std::vector<doc::Value> secrets;  // Secrets among the sources, for masking
  Deployer release = {};            // that has these variables; without a name if none does
};

// A field whose value depends on a variable without a value. A string field keeps its `${VAR}`;
// other fields hold a placeholder of their type.
struct UnknownField {
  doc::Path path;
  std::string variable;
  std::string prefix;  // the known text before the first and after the last unknown variable
  std::string suffix;
  bool is_string = true;
};

// A variable whose value in the cluster may differ from the one that the run uses.
struct UnresolvedVariable {
  doc::Path path;
  std::string reason;
};

struct Substituted {
  doc::Value object;
  const VariableScope* scope = nullptr;  // null: the object has no variables
  std::vector<UnknownField> unknown;
  std::vector<UnresolvedVariable> unresolved;  // includes the unknown fields
  std::vector<std::string> inserted;           // the values that replaced variables
  Deployers deployers = {};                    // set by FluxVariables::Variants
};

Substituted Substitute(const doc::Value& object, const VariableScope& scope, base::Arena& arena);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_SUBSTITUTION_H_
