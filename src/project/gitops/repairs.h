#ifndef PORTCULLIS_PROJECT_GITOPS_REPAIRS_H_
#define PORTCULLIS_PROJECT_GITOPS_REPAIRS_H_

// Tells whether a kustomization or release that the run does not build may set a field of a
// manifest, so that an error in that field says nothing about what is deployed (docs/validate.md).
// Nothing is read until the first question. One thread.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/arena.h"
#include "doc/path.h"
#include "input/document.h"
#include "project/gitops/gitops_index.h"
#include "project/gitops/patch_fields.h"

namespace portcullis::project {

struct InvalidField {
  doc::Path path;
  bool is_missing = false;
};

class Repairs {
 public:
  // `index` is borrowed. With `renders`, the releases among the inputs are built.
  Repairs(GitOpsIndex& index, bool renders) : index_(index), renders_(renders) {}

  // An absolute directory whose kustomization is not built.
  void AddKustomization(const std::string& directory) { directories_.insert(directory); }

  // The kustomization or release that may repair the field, as messages show it; empty if none may.
  std::string Find(const input::Document& object, const InvalidField& field);

 private:
  struct Overlay {
    std::string shown;
    std::set<std::string> parts;
    std::vector<PatchFields> patches;
    std::set<std::string> members;  // that it, or one of its components, sets
  };

  void Load();
  void Add(const std::string& file, const std::string& directory, const doc::Value& kustomization);
  void AddMembers(const doc::Value& kustomization, const std::string& directory,
                  std::set<std::string>& visited, Overlay& overlay);

  GitOpsIndex& index_;
  bool renders_;
  base::Arena arena_;
  std::set<std::string> directories_;
  std::optional<std::vector<Overlay>> overlays_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_REPAIRS_H_
