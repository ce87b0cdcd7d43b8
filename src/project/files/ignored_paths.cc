#include "project/files/ignored_paths.h"

#include <map>
#include <mutex>
#include <utility>

#include "project/system/process.h"

namespace portcullis::project {
namespace {

struct IgnoredByRepository {
  std::mutex mutex;
  std::map<std::string, PathSet> paths;
};

IgnoredByRepository& KnownIgnoredPaths() {
  static IgnoredByRepository known;
  return known;
}

const PathSet& IgnoredPathsOf(const std::string& repository) {
  IgnoredByRepository& known = KnownIgnoredPaths();
  const std::scoped_lock lock(known.mutex);
  const auto [entry, is_new] = known.paths.try_emplace(repository);
  if (!is_new) return entry->second;
  const auto listed = PathsFromGit(
      repository, {"ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"});
  if (!listed.ok()) return entry->second;
  // Git ends the name of a directory with a slash, which JoinPath removes.
  for (const std::string& path : *listed) entry->second.insert(JoinPath(path, {}));
  return entry->second;
}

}  // namespace

const PathSet* IgnoredPathsFor(const std::string& directory) {
  const std::string repository = RepositoryOf(directory);
  if (repository.empty()) return nullptr;
  const PathSet& ignored = IgnoredPathsOf(repository);
  for (std::string_view at = directory; at.size() > repository.size();
       at = at.substr(0, at.rfind('/'))) {
    if (ignored.contains(at)) return nullptr;
  }
  return &ignored;
}

bool IgnoresNewFilesIn(const std::string& directory) {
  const PathSet* ignored = IgnoredPathsFor(directory);
  // Git is asked only if the answer changes what a search finds.
  return ignored != nullptr && HasAtOrBelow(*ignored, directory) &&
         directory != RepositoryOf(directory) && WouldGitIgnore(directory + "/new-manifest.yaml");
}

bool WouldGitIgnore(const std::string& path) {
  const std::string repository = RepositoryOf(path);
  return !repository.empty() && RunGit(repository, {"check-ignore", "--quiet", "--", path}).ok();
}

void SetIgnoredPaths(const std::string& repository, PathSet paths) {
  IgnoredByRepository& known = KnownIgnoredPaths();
  const std::scoped_lock lock(known.mutex);
  known.paths[repository] = std::move(paths);
}

}  // namespace portcullis::project
