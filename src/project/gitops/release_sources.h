#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_SOURCES_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_SOURCES_H_

// The paths of its own repository that a release may deploy, and what it does to them. Unlike a
// plan (releases.h) this reads no manifests, and it also covers releases that are templates or
// that something patches, by assuming the widest meaning. One thread.

#include <compare>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "project/gitops/gitops_index.h"
#include "project/gitops/outside_patches.h"

namespace portcullis::project {

// What a release does to its manifests and the run does not.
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

// `inherited` adds to the effects of every source.
std::vector<ReleaseSource> SourcesOf(const input::Document& release,
                                     std::span<const OutsideChange> changes,
                                     ReleaseEffects inherited, GitOpsIndex& index);

// The directories that a Flux Kustomization with this `spec` may deploy. A variable in its path
// stands for any part of a name; if some such directories have a kustomization, only those count.
std::vector<std::string> FluxDirectoriesOf(const input::Document& release, const doc::Value& spec,
                                           GitOpsIndex& index);

// The directories that a Flux Kustomization or an Application deploys with edits (overlay.h), each
// with its edits.
std::vector<std::pair<std::string, std::string>> EditsOf(const input::Document& release,
                                                         GitOpsIndex& index);

// For a Helm template of releases, or other text that cannot be parsed. `from` names its file.
std::vector<ReleaseSource> SourcesOfTemplate(const input::Document& from, std::string_view text,
                                             GitOpsIndex& index);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASE_SOURCES_H_
