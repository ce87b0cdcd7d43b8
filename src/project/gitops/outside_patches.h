#ifndef PORTCULLIS_PROJECT_GITOPS_OUTSIDE_PATCHES_H_
#define PORTCULLIS_PROJECT_GITOPS_OUTSIDE_PATCHES_H_

// The patches that a run does not apply, because their kustomization or release is outside the
// inputs. They tell whether a release, or the data that it reads, deploys as written. One thread.

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/arena.h"
#include "project/graph/graph.h"
#include "project/graph/kustomization.h"

namespace portcullis::project {

// A field of an object that may deploy with another value.
struct OutsideChange {
  PatchedField field;
  std::string file;  // of the kustomization or release, absolute
  bool is_by_release;
};

enum class ChangeKind : std::uint8_t {
  kDeployment,  // to what an object deploys or provides
  kRevision,    // to the revision of a git source
};

class OutsidePatches {
 public:
  // `graph` is borrowed.
  explicit OutsidePatches(Graph& graph) : graph_(graph), roots_(graph), patch_files_(graph) {}

  void AddKustomization(const std::string& file);
  // A release in `file` that deploys `directory` with `edits` (overlay.h).
  void AddRelease(const std::string& file, const std::string& directory, const std::string& edits);
  // The patches with which a Flux Kustomization or an Application deploys `directory` once it has
  // `changes`. Returns whether any of them is new.
  bool AddNested(const input::Document& parent, const std::string& directory,
                 std::span<const OutsideChange> changes);

  // The changes to an object in the file at `path`.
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
  std::set<std::string> nested_;  // what AddNested has seen
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_OUTSIDE_PATCHES_H_
