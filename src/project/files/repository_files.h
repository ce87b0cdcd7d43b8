#ifndef PORTCULLIS_PROJECT_FILES_REPOSITORY_FILES_H_
#define PORTCULLIS_PROJECT_FILES_REPOSITORY_FILES_H_

// Divides the files of a git repository into those that the command line names and the rest.
// Paths are absolute. One thread.

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "input/files.h"
#include "project/files/search.h"

namespace portcullis::project {

constexpr std::uint64_t kLargestIndexedFile = std::uint64_t{8} << 20;

// Files and directories from the command line.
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
  // Whether `--exclude` or git omits the path or a directory above it.
  bool IsOmitted(const std::string& path);

 private:
  bool LeavesOut(const std::string& path, bool is_folder) override;

  SearchFilter filter_;
  InputPaths inputs_;
  std::map<std::string, std::vector<input::InputFile>> listings_;  // by repository
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FILES_REPOSITORY_FILES_H_
