#ifndef PORTCULLIS_PROJECT_COVERAGE_SOURCE_COVERAGE_H_
#define PORTCULLIS_PROJECT_COVERAGE_SOURCE_COVERAGE_H_

// Compares the manifests that a release deploys with those that a run checks, by following the
// release's path through directories and kustomizations. Paths are absolute. One thread.

#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "project/discovery/found_files.h"
#include "project/files/repository_files.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

// A file or kustomization below `source` that the run does not check as it is deployed from
// there; empty if there is none. Excluded paths do not count.
std::string FirstUncheckedPart(const std::string& source, GitOpsIndex& index,
                               const FoundFiles& found);

// What a release does to its manifests and the run does not.
struct ReleaseEffects {
  bool changes_objects = false;
  bool sets_namespace = false;  // of objects that have none
  bool substitutes = false;     // with variables that the run does not know
  bool renders_charts = false;

  auto operator<=>(const ReleaseEffects&) const = default;
};

// Finds resources that a release outside the inputs deploys in a form that was not checked.
class MissedResources {
 public:
  // Tells whether a release among the inputs deploys a path.
  using IsSelected = std::function<bool(const std::string&)>;

  // All arguments are borrowed.
  MissedResources(const InputPaths& resources, GitOpsIndex& index, const FoundFiles& found,
                  IsSelected is_selected)
      : resources_(resources), index_(index), found_(found), is_selected_(std::move(is_selected)) {}

  // Whether deploying `path` with these effects does that.
  bool AnyIn(const std::string& path, ReleaseEffects effects);

 private:
  bool Search(const std::string& path, ReleaseEffects effects);
  bool IsAffected(const std::string& path, ReleaseEffects effects);

  const InputPaths& resources_;
  GitOpsIndex& index_;
  const FoundFiles& found_;
  IsSelected is_selected_;
  std::map<std::pair<std::string, ReleaseEffects>, bool> answers_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_SOURCE_COVERAGE_H_
