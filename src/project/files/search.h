#ifndef PORTCULLIS_PROJECT_FILES_SEARCH_H_
#define PORTCULLIS_PROJECT_FILES_SEARCH_H_

// Which entries of a searched folder belong to the project: all but those that the user excludes,
// and those that git ignores (ignored_paths.h). One thread.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "input/files.h"
#include "project/files/ignore_rules.h"
#include "project/system/paths.h"

namespace portcullis::project {

class SharedBuilds;

// What portcullis.yaml and the command line say about where each cluster's files are.
struct EnvironmentPaths {
  bool is_chosen = false;                       // the run is for one environment
  std::vector<std::string> own_resources = {};  // that environment's, without the common ones
  // The paths that the other environments name, or all environments if none is chosen.
  std::vector<std::string> other_resources = {};
  std::vector<std::string> other_policies = {};  // with those of exceptions
  std::vector<std::string> resources = {};       // all that the run checks
};

struct SearchOptions {
  std::vector<std::string> excludes = {};  // patterns as in a .gitignore file
  std::string exclude_folder = ".";        // to which patterns with a slash are relative
  bool gitignore = true;
  bool render = false;  // the charts, kustomizations and releases that are found
  bool gitops = false;  // substitute Flux variables and account for releases
  std::vector<std::string> helm_values = {};     // files, for charts without a release
  std::vector<std::string> helm_set = {};        // KEY=VALUE, for the same charts
  std::string default_namespace = {};            // of a chart whose release names none
  std::vector<std::string> flux_variables = {};  // NAME=VALUE
  std::vector<std::string> kustomize_flags = {};
  bool fetch_charts = false;           // with `render`: pull remote charts and dependencies
  bool whole_charts = false;           // a chart that lacks a dependency gives no objects
  bool cache = true;                   // see cache.h
  bool validates = false;              // the command is `validate`
  bool fails_invalid = false;          // an invalid object fails the run, and is not only warned of
  bool refuses_repeated_keys = false;  // a repeated key in a manifest is an error, not a warning
  // True if a local chart that only ApplicationSets install is also rendered with its own values.
  // Baselines of versions 1 and 2 name the objects of that rendering, such as Pod/default/chart,
  // because ApplicationSets were not expanded then.
  bool also_renders_charts_alone = false;
  // True if the run writes objects that may be deployed. Rendered charts are then neither read from
  // the cache nor stored in it, because every installation would get the same random passwords.
  bool deploys_objects = false;
  // True if a report, such as `-o json`, holds the whole objects that policies produce. It has the
  // same effect, until BuildCache::AllowCachedCharts is called.
  bool reports_objects = false;
  // The cached output that other runs of this process have read; may be null.
  std::shared_ptr<SharedBuilds> shared_builds = nullptr;
  EnvironmentPaths environments = {};
  // Which version of the policies to read, if releases deploy several (policies/policy_choice.h).
  // A command that does not go through all of them leaves this unset, and gets the first.
  std::optional<std::size_t> policy_version = std::nullopt;

  // Whether to take what Flux takes, although Kustomize does not: a kustomization that lists a file
  // outside its directory.
  bool IsLenient() const { return validates || gitops; }
};

class SearchFilter final : public input::FolderFilter {
 public:
  explicit SearchFilter(const SearchOptions& options);

  // Makes searches read all of a directory among `arguments` if Git ignores new files in it, as it
  // does in a directory for a tool's output.
  void ReadIgnoredDirectories(std::span<const std::string> arguments);

  bool LeavesOut(const std::string& path, bool is_folder) override;
  // Returns true if a search would leave out this absolute path, which does not exist.
  bool WouldLeaveOut(const std::string& path);

 private:
  IgnoreRules excludes_;
  std::string exclude_folder_;
  bool gitignore_;
  std::vector<std::string> unfiltered_;  // the directories of ReadIgnoredDirectories; absolute
  std::string last_parent_;              // entries of one folder come one after the other
  std::string last_absolute_;
  const PathSet* last_ignored_ = nullptr;  // what git ignores there; null if nothing counts
};

// Returns true if the path does not exist, or is a directory or glob without manifests.
bool NamesNoFile(const std::string& path, const SearchOptions& search);
// Returns the directory that the path or glob searches, if it finds no manifest there. The
// directory need not exist, because Git does not store an empty one. Returns nothing for the name
// of a manifest.
std::optional<std::string> EmptyDirectoryOf(const std::string& path, const SearchOptions& search);

// Returns the absolute paths of the files that the arguments name themselves or with a glob.
std::set<std::string> NamedFilesIn(std::span<const std::string> arguments);

constexpr std::uint64_t kLargestIndexedFile = std::uint64_t{8} << 20;

// Files and directories from the command line, as absolute paths.
class InputPaths {
 public:
  // Patterns are expanded; standard input is ignored.
  void Add(std::span<const std::string> arguments);

  // Whether the path is one of them or lies below one.
  bool Contains(std::string_view path) const;
  // The same, or one of them lies below the directory.
  bool Overlaps(const std::string& directory) const;
  // The git repositories that they lie in.
  std::set<std::string> Repositories() const;
  const PathSet& paths() const { return paths_; }

 private:
  PathSet paths_;
};

// The manifests outside the inputs. A repository is listed once.
class RepositoryFiles : private input::FolderFilter {
 public:
  explicit RepositoryFiles(const SearchOptions& options) : filter_(options) {}

  void AddInputs(std::span<const std::string> arguments);
  const InputPaths& inputs() const { return inputs_; }

  const std::vector<input::InputFile>& Outside(const std::string& repository);
  // Whether `--exclude` or git omits the absolute path or a directory above it.
  bool IsOmitted(const std::string& path);

 private:
  bool LeavesOut(const std::string& path, bool is_folder) override;

  SearchFilter filter_;
  InputPaths inputs_;
  std::map<std::string, std::vector<input::InputFile>> listings_;  // by repository
  std::map<std::string, bool> omitted_;
  std::string working_directory_ = AbsolutePath(".");  // the top, outside a repository
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FILES_SEARCH_H_
