#ifndef PORTCULLIS_PROJECT_GITOPS_GITOPS_INDEX_H_
#define PORTCULLIS_PROJECT_GITOPS_GITOPS_INDEX_H_

// Resolves references among a repository's Flux and Argo CD objects without a cluster. For example,
// it finds the ConfigMap in a HelmRelease's `valuesFrom`, or the directory in a Kustomization's
// `path`. A release is a Flux or Argo CD object that deploys other objects, such as a HelmRelease
// or an Application.
//
// The index covers the inputs (the paths on the command line) and the rest of their git repository.
// "Outside" means in that repository, but not among the inputs. Files are parsed when they are
// first needed. Not thread-safe.

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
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

// Returns the decoded data of a ConfigMap or Secret. A value that cannot be read, for example
// because SOPS has encrypted it, is nullopt.
std::map<std::string, std::optional<std::string>> DataOf(const doc::Value& object);

// Returns true if the file mentions an API group of Flux or Argo CD. It does not parse the file.
bool MayHoldGitOps(const input::InputFile& file);

class GitOpsIndex {
 public:
  struct Object {
    input::Document document;
    // The absolute path of the object's file, or of the template or directory that rendered it.
    std::string path;
    bool is_input;
  };

  GitOpsIndex(Graph& graph, const SearchOptions& options)
      : files_(options), options_(options), graph_(graph) {}

  // Makes this new index and `other` share Git's answers, so that Git is asked only once.
  void ShareGitAnswersOf(const GitOpsIndex& other) { git_ = other.git_; }

  // Registers the paths of policies or resources from the command line. All other files count as
  // outside the inputs.
  void AddArguments(std::span<const std::string> arguments);

  // Adds files to the index. This invalidates the Objects that earlier calls have returned, but not
  // the doc::Values in them.
  void AddInputs(std::span<const input::InputFile> files);

  // Removes the `count` files that were added last. Their directories still count for HasInputIn.
  void RemoveInputs(std::size_t count);

  // Returns the Flux and Argo CD objects of one file. With `are_data`, it returns the file's
  // ConfigMaps and Secrets instead.
  const std::vector<Object>& ObjectsIn(const input::InputFile& file, bool is_input = true,
                                       bool are_data = false);
  const std::vector<Object>& OfKind(std::string_view kind);
  std::vector<const Object*> Named(std::string_view kind, std::string_view name);
  // Returns all releases, both among the inputs and outside.
  const std::vector<Object>& Releases();
  // Returns the releases that may deploy this absolute path, ignoring any patches to those
  // releases. HelmReleases are not included.
  std::vector<const Object*> DeployersOf(const std::string& path);
  // Returns the object of this kind and name that `from` refers to. `ns` defaults to the namespace
  // of `from`. Among several matches, the one nearest to `from` in the directory tree wins.
  //
  // Returns null if there is no match. Except for a GitRepository, it also returns null if the
  // content is uncertain, because equally near matches differ or an outside patch changes the
  // match.
  const Object* Find(std::string_view kind, std::string_view name, const input::Document& from,
                     std::string_view ns = {});

  // Adds the kustomizations outside the inputs to the graph. They tell which files are patches or
  // data rather than manifests, and they may correct invalid fields of the inputs.
  void ReadOutsideKustomizations(const std::string& repository);
  // Returns the Flux and Argo CD objects outside the inputs, unpatched. Helm templates are skipped.
  const std::vector<Object>& OutsideObjects(const std::string& repository);
  // Returns true if the index has met an error while parsing this file.
  bool HasErrors(const std::string& file) const { return with_errors_.contains(file); }
  // Returns the fields of `object` that outside kustomizations and releases may patch.
  std::vector<OutsideChange> ChangesTo(const input::Document& object,
                                       ChangeKind kind = ChangeKind::kDeployment);

  // Returns the absolute local directory for `path`, which is relative to the root of the git
  // repository at `url`. An empty `url` means the repository that holds `from`. Returns an empty
  // string if `url` names another repository, or if the directory does not exist.
  std::string LocalDirectory(const input::Document& from, std::string_view url,
                             std::string_view path);
  // Works like LocalDirectory, but takes the repository from `source`, a Flux `sourceRef`.
  std::string FluxDirectory(const input::Document& from, const doc::Value& source,
                            std::string_view path);
  // Returns true if the repository that holds `from` has a git remote with the OWNER/NAME of `url`.
  bool IsOwnUrl(const input::Document& from, std::string_view url);
  // Returns the working tree of the git repository that holds the object.
  const WorkingTree& WorkingTreeOf(const input::Document& object);
  // Returns true if any input lies at or below this absolute directory.
  bool HasInputIn(const std::string& directory);
  // Returns true if the file at this absolute path is a Helm template.
  bool IsInChart(const std::string& file);

  const SearchOptions& options() const { return options_; }
  // A URL is assumed to mean this repository even if its OWNER differs from a git remote's, as in a
  // fork. Returns the OWNER/NAME of each such URL.
  const std::set<std::string>& forks() const { return forks_; }
  RepositoryFiles& files() { return files_; }
  Graph& graph() { return graph_; }

 private:
  struct Place {
    std::string path;
    std::string repository;
  };

  // Returns the absolute path and the repository of an input. Results are cached.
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
  PathSet directories_;       // the absolute directories of the inputs
  std::set<std::string> repositories_;
  std::set<std::string> with_errors_;
  std::set<std::string> forks_;
  // Caches ObjectsIn, keyed by its arguments.
  std::map<std::string, std::vector<Object>> parsed_;
  std::map<std::string, Place, std::less<>> places_;  // keyed by input
  // Both maps are keyed by repository.
  struct GitAnswers {
    std::map<std::string, std::vector<std::string>> remotes;
    std::map<std::string, WorkingTree> working_trees;
  };
  std::shared_ptr<GitAnswers> git_ = std::make_shared<GitAnswers>();
  struct Kind {
    std::vector<Object> objects;
    std::map<std::string, std::vector<const Object*>> by_name;
  };
  // Caches OfKind. The entry with the empty key caches Releases.
  std::map<std::string, Kind, std::less<>> kinds_;
  // The paths that each release deploys, by its index in Releases().
  Roots deployed_{graph_};
  // How many releases have been added to `deployed_`.
  std::size_t followed_ = 0;
  std::map<std::string, std::vector<Object>> outside_;  // keyed by repository
  std::map<std::string, OutsidePatches> patches_;       // keyed by repository
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_GITOPS_INDEX_H_
