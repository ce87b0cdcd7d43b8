#ifndef PORTCULLIS_CONVERT_REPOSITORY_DEPLOYMENT_H_
#define PORTCULLIS_CONVERT_REPOSITORY_DEPLOYMENT_H_

// What Kustomize, Flux and Argo CD do to classic policies on their way into a cluster: patches and
// variables (docs/convert.md). Nothing is built, so in doubt a patch counts as applied. One thread.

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
  std::string field;  // `spec.patches[0]`
  // The policies and exceptions among the inputs that it may change.
  std::vector<input::Document> targets = {};
  // Without its classic targets, the build would fail or a policy would act differently. A patch
  // that only adds labels to whatever it selects does not need them.
  bool needs_targets = true;
  bool selects_new_kinds = false;  // for example, because its target has only a name

  // Whether the policy, or one of its exceptions, is among the targets.
  bool Changes(const input::Document& policy) const;
};

struct ClassicPatches {
  std::vector<ClassicPatch> patches;
  project::PathSet files;  // absolute; they hold patches of any kind, and no objects
};

// `settings` are documents of any kind, and `classic` are the policies and exceptions.
ClassicPatches FindClassicPatches(std::span<const input::Document> settings,
                                  std::span<const input::Document> classic, base::Arena& arena);

// Functions that replace variables in a YAML text as Flux does. Each value that `settings` give a
// variable is used by one of them, and so is its default.
std::vector<std::function<std::string(const std::string&)>> FluxSubstitutions(
    std::span<const input::Document> settings);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_REPOSITORY_DEPLOYMENT_H_
