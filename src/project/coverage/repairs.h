#ifndef PORTCULLIS_PROJECT_COVERAGE_REPAIRS_H_
#define PORTCULLIS_PROJECT_COVERAGE_REPAIRS_H_

// Tells whether an invalid manifest may still be repaired before it is deployed. For example, a
// Deployment in a Kustomize base has no image, but an overlay that the run does not build patches
// one in (docs/validate.md).
//
// A repair may also come from other Helm values, or from a release: a Flux Kustomization or Argo CD
// Application that deploys the manifest. Not thread-safe.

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
  // Both arguments must outlive this object. No file is read until Find is called.
  Repairs(GitOpsIndex& index, const FoundFiles& found) : index_(index), found_(found) {}

  // Drops the cached patches. Call it after more kustomizations or releases have been read.
  void Invalidate() { is_loaded_ = false; }
  // Records that `file` has other values for a chart that was rendered only with its defaults.
  void AddValues(const std::string& chart, const std::string& file) {
    values_.emplace(chart, file);
  }
  // Returns the name of an overlay, release or values file that may set the field, for use in a
  // message. Returns an empty string if nothing may set it.
  std::string Find(const input::Document& object, const InvalidField& field);

 private:
  // A kustomization or release that may change the manifests that it includes.
  struct Overlay {
    std::string shown;  // the overlay's directory or file, as messages show it
    const Kustomization* kustomization;
    // `patches` and `members` are empty if the run builds this overlay and checks its output.
    std::vector<const PatchFields*> patches = {};
    // The top-level keys, such as `namespace`, that the overlay or one of its components sets.
    std::set<std::string> members = {};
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
  // The patched releases that AddRelease has seen, so that none is added twice.
  std::set<std::string> added_;
  // Maps a chart to the file that AddValues recorded for it.
  std::map<std::string, std::string> values_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_REPAIRS_H_
