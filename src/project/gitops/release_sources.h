#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_SOURCES_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_SOURCES_H_

// Estimates which paths of this repository a Flux or Argo CD release may deploy, and how it changes
// them. Unlike PlanRelease, it reads no manifests. It also works for a release that is templated or
// patched, by including every path that the release could mean. One thread.

#include <compare>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "project/gitops/gitops_index.h"
#include "project/gitops/outside_patches.h"

namespace portcullis::project {

// The changes that a release makes to its manifests, and that the run does not apply.
struct ReleaseEffects {
  bool changes_objects = false;
  bool sets_namespace = false;  // of objects that have none
  bool substitutes = false;     // with variables that the run does not know
  bool renders_charts = false;

  auto operator<=>(const ReleaseEffects&) const = default;
};

struct ReleaseSource {
  std::string path;  // absolute
  ReleaseEffects effects;
};

// Returns the paths that the release may deploy. `changes` are patches to the release itself.
// `inherited` is added to the effects of every path.
std::vector<ReleaseSource> SourcesOf(const input::Document& release,
                                     std::span<const OutsideChange> changes,
                                     ReleaseEffects inherited, GitOpsIndex& index);

// The directories that a Flux Kustomization with this `spec` may deploy. A variable in its path
// stands for any part of a name; if some such directories have a kustomization, only those count.
std::vector<std::string> FluxDirectoriesOf(const input::Document& release, const doc::Value& spec,
                                           GitOpsIndex& index);

// Returns each directory that a Flux Kustomization or an Application changes while deploying it,
// paired with those changes as a kustomization in JSON.
std::vector<std::pair<std::string, std::string>> EditsOf(const input::Document& release,
                                                         GitOpsIndex& index);

// Like SourcesOf, for releases in a text that cannot be parsed, such as a Helm template. `from`
// names the text's file.
std::vector<ReleaseSource> SourcesOfTemplate(const input::Document& from, std::string_view text,
                                             GitOpsIndex& index);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASE_SOURCES_H_
