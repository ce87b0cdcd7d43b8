#ifndef PORTCULLIS_PROJECT_COVERAGE_UNDEPLOYED_FILES_H_
#define PORTCULLIS_PROJECT_COVERAGE_UNDEPLOYED_FILES_H_

// Finds the files that no cluster gets, because they lie in or below the directory of a
// kustomization, but no build includes them (docs/repository.md). In case of doubt, a file counts
// as deployed. Not thread-safe.

#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "project/discovery/found_files.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

class UndeployedFiles {
 public:
  // Both arguments are borrowed.
  UndeployedFiles(GitOpsIndex& index, const FoundFiles& found) : index_(index), found_(found) {}

  // Registers paths from the command line after their kustomizations have been built. `is_complete`
  // is false if a build has failed.
  void AddBuilds(std::span<const std::string> arguments, bool is_complete);

  // Returns the nearest kustomization at or above the file. Returns null if there is none, if the
  // user has named the file, or if any kustomization or release of the repository may deploy it.
  const Kustomization* OmittedBy(std::string_view input);

 private:
  const Kustomization* KustomizationAbove(const std::string& file);
  // Returns the absolute paths, without links, of all that is named or may be deployed.
  std::set<std::string> PathsInUse(const std::string& repository);

  GitOpsIndex& index_;
  const FoundFiles& found_;
  std::vector<std::string> arguments_;
  bool has_failed_build_ = false;
  std::map<std::string, std::set<std::string>> in_use_;  // PathsInUse, by repository
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_UNDEPLOYED_FILES_H_
