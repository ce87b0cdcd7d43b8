#ifndef PORTCULLIS_CONVERT_REPOSITORY_DEPLOYMENT_H_
#define PORTCULLIS_CONVERT_REPOSITORY_DEPLOYMENT_H_

// Finds the patches and variables that Kustomize, Flux and Argo CD apply to classic policies during
// deployment (docs/convert.md). No kustomization is built, so in doubt a patch counts as applied.
// This code is single-threaded.

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "base/arena.h"
#include "input/document.h"
#include "project/system/paths.h"

namespace portcullis::convert {

struct ClassicPatch {
  std::string file;
  std::string field;  // where the patch is in `file`, such as `spec.patches[0]`
  // The policies and exceptions among the inputs that the patch may change.
  std::vector<input::Document> targets = {};
  // True if removing the classic targets would make the build fail or a policy act differently. It
  // is false for a patch that only adds labels to whatever it selects.
  bool needs_targets = true;
  // True if the patch may also select the converted policy, for example because its target has only
  // a name.
  bool selects_new_kinds = false;

  // Returns true if the policy, or one of its exceptions, is among the targets.
  bool Changes(const input::Document& policy) const;
};

struct ClassicPatches {
  std::vector<ClassicPatch> patches;
  // The absolute paths of the files that hold patches, for any kind, instead of objects.
  project::PathSet files;
};

// Returns the patches in `settings`, which are documents of any kind, that may change the policies
// and exceptions in `classic`.
ClassicPatches FindClassicPatches(std::span<const input::Document> settings,
                                  std::span<const input::Document> classic, base::Arena& arena);

// Returns functions that replace variables in a YAML text as Flux does. Together they use each
// value that `settings` give a variable, and its default.
std::vector<std::function<std::string(const std::string&)>> FluxSubstitutions(
    std::span<const input::Document> settings);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_REPOSITORY_DEPLOYMENT_H_
