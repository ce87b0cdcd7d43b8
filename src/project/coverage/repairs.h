#ifndef PORTCULLIS_PROJECT_COVERAGE_REPAIRS_H_
#define PORTCULLIS_PROJECT_COVERAGE_REPAIRS_H_

// Tells whether an invalid manifest may be completed before it is deployed. For example, a
// Deployment in a base has no image, and an overlay that the run does not build patches one in
// (docs/validate.md). Patches that add patches to a Flux or Argo CD release are followed too. Files
// are read at the first call of Find. One thread.

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "doc/path.h"
#include "project/discovery/found_files.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

struct InvalidField {
  doc::Path path;
  bool is_missing = false;
};

class Repairs {
 public:
  // The arguments are borrowed.
  Repairs(GitOpsIndex& index, const FoundFiles& found) : index_(index), found_(found) {}

  // Call this after more kustomizations or releases have been read.
  void Invalidate() { is_loaded_ = false; }
  // Records that `file` has other values for a chart that was rendered only with its defaults.
  void AddValues(const std::string& chart, const std::string& file) {
    values_.emplace(chart, file);
  }
  // Returns the name of an overlay, release or values file that may set the field, for a message.
  // Empty if there is none.
  std::string Find(const input::Document& object, const InvalidField& field);

 private:
  struct Overlay {
    std::string shown;  // its directory or file
    const Kustomization* kustomization;
    // `patches` and `members` are empty if the run builds this overlay and checks its output.
    std::vector<const PatchFields*> patches = {};
    std::set<std::string> members = {};  // that it, or one of its components, sets
  };

  void Load();
  Overlay& Add(const std::string& file, const Kustomization& kustomization, bool is_built);
  void AddRelease(const GitOpsIndex::Object& release, const doc::Value& patch, bool is_built);
  void AddPatchedReleases(const Overlay& overlay,
                          const std::multimap<std::string, GitOpsIndex::Object>& releases);

  GitOpsIndex& index_;
  const FoundFiles& found_;
  base::Arena arena_;
  bool is_loaded_ = false;
  std::deque<Overlay> overlays_;
  Roots roots_{index_.graph()};
  std::set<std::string> added_;  // releases, each with a patch
  std::map<std::string, std::string> values_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_REPAIRS_H_
