#ifndef PORTCULLIS_PROJECT_COVERAGE_REPAIRS_H_
#define PORTCULLIS_PROJECT_COVERAGE_REPAIRS_H_

// Tells whether a kustomization or release that the run does not build may set a field of a
// manifest, so that an error in that field says nothing about what is deployed (docs/validate.md).
// Nothing is read until the first question. One thread.

#include <map>
#include <optional>
#include <string>

#include "doc/path.h"
#include "input/document.h"
#include "project/coverage/overlay_map.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

struct InvalidField {
  doc::Path path;
  bool is_missing = false;
};

class Repairs {
 public:
  // `index` is borrowed. With `renders`, the releases among the inputs are built.
  Repairs(GitOpsIndex& index, bool renders) : index_(index), renders_(renders) {}

  // An absolute directory with a kustomization.
  void AddKustomization(const std::string& directory, bool is_built = false) {
    kustomizations_[directory] = is_built;
    map_.reset();
  }
  const OverlayMap& Map();

  // The kustomization or release that may repair the field, as messages show it; empty if none may.
  std::string Find(const input::Document& object, const InvalidField& field);

 private:
  std::string FindForUnused(const input::Document& object, const InvalidField& field) const;

  GitOpsIndex& index_;
  bool renders_;
  std::map<std::string, bool> kustomizations_;
  std::optional<OverlayMap> map_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_REPAIRS_H_
