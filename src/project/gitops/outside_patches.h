#ifndef PORTCULLIS_PROJECT_GITOPS_OUTSIDE_PATCHES_H_
#define PORTCULLIS_PROJECT_GITOPS_OUTSIDE_PATCHES_H_

// Collects the patches that a run does not apply, because they lie outside the paths that the user
// asked to check. For example, the user checks a HelmRelease in apps/, and an overlay in
// clusters/prod/ changes its values.
//
// A patch comes from a kustomization.yaml or from a release, which here means a Flux Kustomization
// or an Argo CD Application. Not thread-safe.

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/arena.h"
#include "project/graph/graph.h"
#include "project/graph/kustomization.h"

namespace portcullis::project {

// A field that an unapplied patch may change.
struct OutsideChange {
  PatchedField field;
  // The absolute path of the kustomization or release that has the patch.
  std::string file;
  bool is_by_release;
};

// Selects the patched fields that ChangesTo returns.
enum class ChangeKind : std::uint8_t {
  // Fields that decide what is deployed, such as `spec.path`, Helm values or a ConfigMap's data.
  kDeployment,
  // Fields that select a git revision, such as `spec.ref` or `targetRevision`.
  kRevision,
};

class OutsidePatches {
 public:
  // `graph` must outlive this object.
  explicit OutsidePatches(Graph& graph) : graph_(graph), roots_(graph), patch_files_(graph) {}

  void AddKustomization(const std::string& file);
  // Adds a release from `file` that deploys `directory`. `edits` are its patches and other changes,
  // as a kustomization in JSON.
  void AddRelease(const std::string& file, const std::string& directory, const std::string& edits);
  // Handles patches that add patches. `parent` is a release that deploys `directory`, and `changes`
  // are patches to `parent` itself. If they alter its `spec.patches`, for example, the resulting
  // patches are recorded for `directory`. Returns true if any were not yet known.
  bool AddNested(const input::Document& parent, const std::string& directory,
                 std::span<const OutsideChange> changes);

  // Returns the changes that the collected patches may make to `object`, whose file is `path`.
  std::vector<OutsideChange> ChangesTo(const input::Document& object, const std::string& path,
                                       ChangeKind kind = ChangeKind::kDeployment);

 private:
  struct Overlay {
    std::string file;
    bool is_release;
    std::vector<PatchFields> patches = {};
  };

  void Add(Overlay overlay, const Kustomization& kustomization);

  Graph& graph_;
  base::Arena arena_;
  std::vector<Overlay> overlays_;
  Roots roots_;
  Roots patch_files_;
  std::set<std::string> nested_;  // the directories and patches that AddNested has recorded
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_OUTSIDE_PATCHES_H_
