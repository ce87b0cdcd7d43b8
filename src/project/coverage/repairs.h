#ifndef PORTCULLIS_PROJECT_COVERAGE_REPAIRS_H_
#define PORTCULLIS_PROJECT_COVERAGE_REPAIRS_H_

// Tells whether a kustomization or release that the run does not build may set a field of a
// manifest, so that an error in that field says nothing about what is deployed (docs/validate.md).
// It follows a patch that gives a release patches of its own, to any depth. Nothing is read until
// the first question. One thread.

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

  // Call after the graph has grown.
  void Invalidate() { is_loaded_ = false; }
  // A chart that was rendered only with its defaults, and a file that gives it other values.
  void AddValues(const std::string& chart, const std::string& file) {
    values_.emplace(chart, file);
  }
  // What may repair the field, as messages show it; empty if nothing may.
  std::string Find(const input::Document& object, const InvalidField& field);

 private:
  struct Overlay {
    std::string shown;  // its directory or file
    const Kustomization* kustomization;
    // Both are empty if the run checks its result.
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
