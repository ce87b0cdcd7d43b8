#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_SOURCES_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_SOURCES_H_

// Estimates which paths of this repository a release may deploy, and how it changes their
// manifests. A release is a Flux or Argo CD object that deploys other objects, such as a
// HelmRelease or an Application.
//
// Nothing is rendered, and the estimate errs on the side of too many paths. For example,
// `path: ./apps/${CLUSTER}` may mean any directory below apps/. Not thread-safe.

#include <compare>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "project/gitops/gitops_index.h"
#include "project/gitops/outside_patches.h"

namespace portcullis::project {

// Describes what a release does to the files that it deploys.
struct ReleaseEffects {
  // The release may edit the objects, for example with patches or image overrides.
  bool changes_objects = false;
  // The release gives a namespace to objects that have none.
  bool sets_namespace = false;
  // The release substitutes Flux variables whose values the run does not know.
  bool substitutes = false;
  // If the path holds a Helm chart, the release renders it.
  bool renders_charts = false;

  auto operator<=>(const ReleaseEffects&) const = default;
};

struct ReleaseSource {
  std::string path;  // the absolute path of a file or directory
  ReleaseEffects effects;
};

// Returns the paths that the release may deploy. `changes` are patches to the release itself.
// `inherited` is added to the effects of every path.
std::vector<ReleaseSource> SourcesOf(const input::Document& release,
                                     std::span<const OutsideChange> changes,
                                     ReleaseEffects inherited, GitOpsIndex& index);

// Returns the directories that a Flux Kustomization with this `spec` may deploy. A `${VAR}` in
// `spec.path` acts as a wildcard. If any matching directories have a kustomization.yaml, only those
// are returned.
std::vector<std::string> FluxDirectoriesOf(const input::Document& release, const doc::Value& spec,
                                           GitOpsIndex& index);

// Returns each directory that a Flux Kustomization or an Application changes while deploying it,
// paired with those changes as a kustomization in JSON.
std::vector<std::pair<std::string, std::string>> EditsOf(const input::Document& release,
                                                         GitOpsIndex& index);

// Returns the paths that the releases in an unparsable text, such as a Helm template, may deploy.
// It searches `text` for `path:` keys. `from.input` must name the text's file.
std::vector<ReleaseSource> SourcesOfTemplate(const input::Document& from, std::string_view text,
                                             GitOpsIndex& index);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASE_SOURCES_H_
