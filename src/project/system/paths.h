#ifndef PORTCULLIS_PROJECT_SYSTEM_PATHS_H_
#define PORTCULLIS_PROJECT_SYSTEM_PATHS_H_

// Helpers for paths and files. A file that cannot be read counts as absent or empty. Thread-safe.

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

namespace portcullis::project {

// Resolves links, `.` and `..`, as far as the path exists. Results for directories are cached.
std::string AbsolutePath(const std::string& path);
// Returns the absolute path of an input file. For the name of rendered output, such as
// `apps/prod (rendered)`, returns the absolute path of its source, apps/prod.
std::string SourcePath(std::string_view input);
// Makes an absolute path relative to the working directory, for use in messages.
std::string ShownPath(const std::string& path);
// Returns the nearest directory at or above `directory` that has a `.git`, or an empty string.
std::string RepositoryOf(const std::string& directory);

// Appends `name` to `directory`. As Kustomize does, it removes `..` without following links.
std::string JoinPath(const std::string& directory, std::string_view name);
inline std::string_view FileNameOf(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

// Returns true if `path` is `directory` or lies below it. It only compares the two names.
bool IsAtOrBelow(std::string_view path, std::string_view directory);

using PathSet = std::set<std::string, std::less<>>;
// Returns true if `paths` contains `path`, or a path below it.
bool HasAtOrBelow(const PathSet& paths, const std::string& path);

// Returns true if a directory above the absolute path has a Chart.yaml.
bool LiesInChart(const std::string& file);

bool Exists(const std::string& path);
bool IsFile(const std::string& path);
bool IsDirectory(const std::string& path);
bool IsLink(const std::string& path);
std::string FileText(const std::string& path);
// Unlike FileText, it decodes nothing. Returns nullopt unless it has read a regular file whole.
std::optional<std::string> FileBytes(const std::string& path);
// Returns the sorted paths of the directory's entries, with the hidden ones but without `.git`.
std::vector<std::string> AllEntriesOf(const std::string& directory, std::error_code& error);
// Returns the sorted paths of the directory's entries, without those whose names begin with a dot.
std::vector<std::string> VisibleEntriesOf(const std::string& directory);
// Returns the files below the directory at any depth. It skips names that begin with a dot, and
// links to directories.
std::vector<std::string> VisibleFilesBelow(const std::string& directory);

// Makes relative paths such as `../base` work in a copy of `directory` that is at `prefix +
// directory`. To do so, it links to the other entries of each parent, up to and including `top`.
// All three paths are absolute. A link that cannot be made is skipped, and the code that needs it
// later reports a missing file.
void LinkSurroundings(const std::string& directory, const std::string& top,
                      const std::string& prefix);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_SYSTEM_PATHS_H_
