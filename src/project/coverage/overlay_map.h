#ifndef PORTCULLIS_PROJECT_COVERAGE_OVERLAY_MAP_H_
#define PORTCULLIS_PROJECT_COVERAGE_OVERLAY_MAP_H_

// The kustomizations and releases of a repository, with the files that each may change. It follows
// a patch that gives a release patches of its own, to any depth, and builds nothing. One thread.

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/arena.h"
#include "project/gitops/gitops_index.h"
#include "project/graph/patch_fields.h"

namespace portcullis::project {

class OverlayMap {
 public:
  struct Overlay {
    std::string shown;  // its directory or file, for messages
    std::set<std::string> parts;
    std::vector<PatchFields> patches;
    std::set<std::string> members;  // that it, or one of its components, sets
    bool is_built = false;          // the run checks its result
  };
  // Among the members if a patch gives the release a `postBuild`.
  static constexpr const char* kAddedVariables = "postBuild";

  // `kustomizations` tells for each absolute directory whether it is built. With `renders`, the
  // releases among the inputs are. `index` is borrowed.
  OverlayMap(const std::map<std::string, bool>& kustomizations, GitOpsIndex& index, bool renders);

  const std::deque<Overlay>& overlays() const { return overlays_; }
  bool Deploys(const std::string& path) const { return deployed_.contains(path); }
  // Whether an Application deploys the absolute path with server-side apply.
  bool IsServerSide(const std::string& path) const { return server_side_.contains(path); }
  // Whether releases deploy parts of the repository, but none deploys this absolute path.
  bool IsUnused(const std::string& path) const {
    return !deployed_.empty() && !deployed_.contains(path);
  }
  // The file of a release that substitutes variables; empty if none does.
  const std::string& substituter() const { return substituter_; }

 private:
  Overlay& Add(const std::string& file, const std::string& directory,
               const doc::Value& kustomization, bool is_built);
  void AddMembers(const doc::Value& kustomization, const std::string& directory,
                  std::set<std::string>& visited, Overlay& overlay);
  void AddRelease(const GitOpsIndex::Object& release, const doc::Value& patch, bool is_built);
  void AddPatchedReleases(const Overlay& overlay, const std::vector<GitOpsIndex::Object>& releases);

  GitOpsIndex& index_;
  base::Arena arena_;
  std::deque<Overlay> overlays_;
  std::set<std::string> added_;  // releases, each with a patch
  std::set<std::string> deployed_;
  std::set<std::string> server_side_;
  std::string substituter_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_OVERLAY_MAP_H_
