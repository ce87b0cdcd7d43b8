#ifndef PORTCULLIS_PROJECT_GITOPS_OUTSIDE_PATCHES_H_
#define PORTCULLIS_PROJECT_GITOPS_OUTSIDE_PATCHES_H_

// Collects the patches of kustomizations and releases that are outside the inputs, which the run
// therefore does not apply. For example, the run checks a HelmRelease in apps/, and an overlay in
// clusters/prod/ changes its values. One thread.

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/arena.h"
#include "project/graph/graph.h"
#include "project/graph/kustomization.h"

namespace portcullis::project {

// A field that such a patch may change.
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
  // Adds a release from `file` that deploys `directory`. `edits` are its patches and other changes,
  // as a kustomization in JSON.
  void AddRelease(const std::string& file, const std::string& directory, const std::string& edits);
  // `changes` are patches to `parent`, a Flux Kustomization or an Application that deploys
  // `directory`. They may give it patches of its own, which this adds. Returns whether any of those
  // is new.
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
