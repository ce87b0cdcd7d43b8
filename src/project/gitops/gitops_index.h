#ifndef PORTCULLIS_PROJECT_GITOPS_GITOPS_INDEX_H_
#define PORTCULLIS_PROJECT_GITOPS_GITOPS_INDEX_H_

// An index of a repository's Flux and Argo CD releases (releases.h), and of the ConfigMaps,
// Secrets, sources and directories that they refer to. A lookup tries the inputs first, and then
// the rest of their git repository. Each file is parsed once, when it is first needed. One thread.

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "input/document.h"
#include "input/files.h"
#include "project/files/search.h"
#include "project/git/revisions.h"
#include "project/gitops/outside_patches.h"
#include "project/graph/graph.h"

namespace portcullis::project {

// Merges maps recursively, as Helm merges values; anything else in `over` replaces `under`.
doc::Value MergeValues(const doc::Value& under, const doc::Value& over, base::Arena& arena);

// The entries of a ConfigMap or Secret. Encrypted entries have no value.
std::map<std::string, std::optional<std::string>> DataOf(const doc::Value& object);

// A quick test before parsing: whether the file mentions an API group of Flux or Argo CD.
bool MayHoldGitOps(const input::InputFile& file);

class GitOpsIndex {
 public:
  struct Object {
    input::Document document;
    std::string path;  // see SourcePath
    bool is_input;
  };

  GitOpsIndex(Graph& graph, const SearchOptions& options)
      : files_(options), options_(options), graph_(graph) {}

  // Registers the paths of policies or resources from the command line. All other files count as
  // outside the inputs.
  void AddArguments(std::span<const std::string> arguments);

  // Adds files to the index. This invalidates the Objects that earlier calls have returned, but not
  // the doc::Values in them.
  void AddInputs(std::span<const input::InputFile> files);

  // Removes the inputs that were added last. Their directories still count for HasInputIn.
  void RemoveInputs(std::size_t count);

  // Returns the Flux and Argo CD objects of one file. With `are_data`, it returns the file's
  // ConfigMaps and Secrets instead.
  const std::vector<Object>& ObjectsIn(const input::InputFile& file, bool is_input = true,
                                       bool are_data = false);
  const std::vector<Object>& OfKind(std::string_view kind);
  std::vector<const Object*> Named(std::string_view kind, std::string_view name);
  // The objects that deploy a directory or a chart.
  const std::vector<Object>& Releases();
  // The releases that may deploy this absolute path, ignoring any patches to those releases.
  std::vector<const Object*> DeployersOf(const std::string& path);
  // The object that `from` refers to; of several, the one nearest to its file. Null if there
  // is none, if equally near ones have different data, or if an outside patch changes the data.
  // The `spec` of a chart's source counts as its data. `ns` is that of `from` unless it is given.
  const Object* Find(std::string_view kind, std::string_view name, const input::Document& from,
                     std::string_view ns = {});

  // The Flux and Argo CD objects outside the inputs, as written. Helm templates are left out.
  const std::vector<Object>& OutsideObjects(const std::string& repository);
  // Whether OutsideObjects could not parse all of this file.
  bool HasErrors(const std::string& file) const { return with_errors_.contains(file); }
  // How kustomizations and releases outside the inputs may change the object.
  std::vector<OutsideChange> ChangesTo(const input::Document& object,
                                       ChangeKind kind = ChangeKind::kDeployment);

  // Resolves a path relative to the root of the repository at `url`, if that is the repository of
  // `from` (an empty URL is assumed to be). Empty if there is no such directory.
  std::string LocalDirectory(const input::Document& from, std::string_view url,
                             std::string_view path);
  // Like LocalDirectory, for the repository that a Flux `sourceRef` names.
  std::string FluxDirectory(const input::Document& from, const doc::Value& source,
                            std::string_view path);
  // Whether a remote of the object's repository has the owner and the name in the URL.
  bool IsOwnUrl(const input::Document& from, std::string_view url);
  // The working tree of the git repository that holds the object.
  const WorkingTree& WorkingTreeOf(const input::Document& object);
  // Whether any input lies in this absolute directory.
  bool HasInputIn(const std::string& directory);
  // Whether the file at an absolute path is a Helm template.
  bool IsInChart(const std::string& file);

  const SearchOptions& options() const { return options_; }
  // `OWNER/NAME` of sources that were taken for this repository, although no remote has that owner.
  const std::set<std::string>& forks() const { return forks_; }
  RepositoryFiles& files() { return files_; }
  Graph& graph() { return graph_; }

 private:
  struct Place {
    std::string path;  // see SourcePath
    std::string repository;
  };

  // Resolving a path takes a system call for each directory in it, so answers are kept.
  const Place& PlaceOf(std::string_view input);
  void ResolveInputs();
  void LoadPatches(const std::string& repository, OutsidePatches& patches);
  const std::vector<std::string>& RemotesOf(const std::string& repository);
  bool IsRemoteOf(const std::string& repository, std::string_view url);

  RepositoryFiles files_;
  SearchOptions options_;
  Graph& graph_;
  base::Arena arena_;
  std::vector<input::InputFile> inputs_;
  std::size_t resolved_ = 0;  // how many inputs ResolveInputs has seen
  PathSet directories_;       // of the inputs, absolute
  std::set<std::string> repositories_;
  std::set<std::string> with_errors_;
  std::set<std::string> forks_;
  std::map<std::string, std::vector<Object>> parsed_;        // by all that parsing depends on
  std::map<std::string, Place, std::less<>> places_;         // by input
  std::map<std::string, std::vector<std::string>> remotes_;  // by repository
  std::map<std::string, WorkingTree> working_trees_;         // by repository
  struct Kind {
    std::vector<Object> objects;
    std::map<std::string, std::vector<const Object*>> by_name;
  };
  std::map<std::string, Kind, std::less<>> kinds_;  // the empty kind has the releases
  // The paths that each release deploys, by its index in Releases().
  Roots deployed_{graph_};
  // How many releases have been added to `deployed_`.
  std::size_t followed_ = 0;
  std::map<std::string, std::vector<Object>> outside_;  // by repository
  std::map<std::string, OutsidePatches> patches_;       // by repository
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_GITOPS_INDEX_H_
