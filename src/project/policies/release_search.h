#ifndef PORTCULLIS_PROJECT_POLICIES_RELEASE_SEARCH_H_
#define PORTCULLIS_PROJECT_POLICIES_RELEASE_SEARCH_H_

// Finds the part of a repository that decides how its policies are deployed, so that only this part
// needs rendering. It has the releases that may deploy a policy, the releases and kustomizations
// that deploy or patch those, and so on. A release is a Flux or Argo CD object that deploys other
// objects. The search errs on the side of too many. Paths are absolute. Not thread-safe.

#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "input/document.h"
#include "project/files/search.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

// The things that a release must deploy to be of interest.
class ReleaseTargets {
 public:
  explicit ReleaseTargets(Graph& graph) : graph_(&graph) {}

  // Adds a file, or the directory of a kustomization.
  void AddPath(const std::string& path);
  void AddChart(const std::string& directory) { charts_.insert(directory); }
  const PathSet& paths() const { return paths_; }
  const PathSet& charts() const { return charts_; }

  // Returns true if deploying `path` deploys one of the paths.
  bool AreIn(const std::string& path);
  // Returns the paths and charts that the release may deploy, and that have a target.
  std::vector<std::string> SourcesIn(const input::Document& release, GitOpsIndex& index);

 private:
  Graph* graph_;
  PathSet paths_;
  PathSet charts_;
  std::map<std::string, bool> answers_;  // of AreIn
};

// Where the policies come from, if the releases outside the policy inputs are ignored.
struct PolicyOrigins {
  InputPaths given;        // the paths that the user has given as policies or exceptions
  ReleaseTargets targets;  // the files, kustomizations and charts there that have policies
  // Maps a chart's output with policies to the releases among the inputs that have installed it, as
  // Origins::KeyOf names them.
  std::map<std::string, std::set<std::string>> installers = {};
  // The names of all outputs with policies that a release among the inputs has built.
  std::set<std::string, std::less<>> released = {};
};

// Returns the directories that a Flux Kustomization or an Application names as its path.
std::vector<std::string> DirectoriesOf(const input::Document& release, GitOpsIndex& index);
// Returns true if one of those lies among the given paths, and has policies in or below it. The
// release may still deploy none of them.
bool NamesPolicyDirectory(const input::Document& release, const PolicyOrigins& policies,
                          GitOpsIndex& index);

struct ReleaseSelection {
  // The policies' targets, and the files and charts that define the selected releases.
  ReleaseTargets targets;
  // The files to render, with those of kustomizations. It is empty if no release was found.
  std::set<std::string> files = {};
  // The charts whose templates may define one of the releases.
  std::set<std::string> charts = {};
  // Those of the templates that name a path among the given policies, and nothing above it.
  std::set<std::string> templates_of_policies = {};
};

// Returns the Helm templates outside the inputs that may define releases.
std::vector<input::InputFile> ReleaseTemplatesOf(const InputPaths& inputs, GitOpsIndex& index);

// `releases` are those of the repository as they are written, and `templates` is the result of
// ReleaseTemplatesOf. `installers` are the files that define PolicyOrigins::installers.
ReleaseSelection SelectReleases(const PolicyOrigins& policies,
                                std::span<const GitOpsIndex::Object> releases,
                                std::span<const input::InputFile> templates,
                                const std::set<std::string>& installers, GitOpsIndex& index);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_POLICIES_RELEASE_SEARCH_H_
