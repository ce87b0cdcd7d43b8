#include "project/files/search.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "input/oci_inputs.h"
#include "input/template_names.h"
#include "project/files/ignored_paths.h"

namespace portcullis::project {

namespace fs = std::filesystem;

namespace {

// A filter that skips everything after the first manifest file, to find out quickly whether a
// directory has one.
class FirstFileFilter final : public input::FolderFilter {
 public:
  // `filter` is borrowed.
  explicit FirstFileFilter(SearchFilter& filter) : filter_(filter) {}

  bool LeavesOut(const std::string& path, bool is_folder) override {
    if (has_file_ || filter_.LeavesOut(path, is_folder)) return true;
    has_file_ = !is_folder && input::HasManifestExtension(path) && IsFile(path);
    return false;
  }

 private:
  SearchFilter& filter_;
  bool has_file_ = false;
};

}  // namespace

SearchFilter::SearchFilter(const SearchOptions& options)
    : exclude_folder_(AbsolutePath(options.exclude_folder)), gitignore_(options.gitignore) {
  for (std::string_view pattern : options.excludes) {
    // As a shell completes the names of files.
    if (pattern.starts_with("./")) pattern.remove_prefix(1);
    if (pattern.starts_with(exclude_folder_ + "/")) pattern.remove_prefix(exclude_folder_.size());
    excludes_.AddLine(pattern);
  }
}

void SearchFilter::ReadIgnoredDirectories(std::span<const std::string> arguments) {
  if (!gitignore_) return;
  for (const std::string& argument : arguments) {
    // A glob names the directory before its first wildcard.
    const std::size_t wildcard = Exists(argument) ? argument.npos : argument.find_first_of("*?[");
    const std::string directory = wildcard == argument.npos
                                      ? argument
                                      : argument.substr(0, argument.rfind('/', wildcard) + 1);
    if (IsDirectory(directory) && IgnoresNewFilesIn(AbsolutePath(directory)))
      unfiltered_.push_back(AbsolutePath(directory));
  }
  last_absolute_.clear();
}

bool SearchFilter::LeavesOut(const std::string& path, bool is_folder) {
  if (excludes_.empty() && !gitignore_) return false;
  const std::string name = path.substr(path.rfind('/') + 1);
  const std::string parent = path.substr(0, path.size() - name.size());
  if (last_absolute_.empty() || parent != last_parent_) {
    last_parent_ = parent;
    last_absolute_ = AbsolutePath(parent);
    const bool is_unfiltered = std::ranges::any_of(unfiltered_, [this](const std::string& named) {
      return IsAtOrBelow(last_absolute_, named);
    });
    last_ignored_ = gitignore_ && !is_unfiltered ? IgnoredPathsFor(last_absolute_) : nullptr;
  }
  if (!excludes_.empty()) {
    const fs::path relative = (fs::path(last_absolute_) / name).lexically_relative(exclude_folder_);
    if (excludes_.Judge(relative.string(), is_folder) == IgnoreRules::Verdict::kIgnored)
      return true;
  }
  return last_ignored_ != nullptr && last_ignored_->contains(last_absolute_ + "/" + name);
}

bool SearchFilter::WouldLeaveOut(const std::string& path) {
  return LeavesOut(path, /*is_folder=*/false) || (gitignore_ && WouldGitIgnore(path));
}

bool NamesNoFile(const std::string& path, const SearchOptions& search) {
  if (Exists(path) && !IsDirectory(path)) return false;
  // A glob cannot use FirstFileFilter, because the filter also sees files that the glob does not
  // match.
  SearchFilter all_files(search);
  all_files.ReadIgnoredDirectories({&path, 1});
  FirstFileFilter first_file(all_files);
  input::FolderFilter* filter = &all_files;
  if (IsDirectory(path)) filter = &first_file;
  input::Diagnostics problems;
  return input::ExpandPaths({&path, 1}, &problems, filter).empty() &&
         std::ranges::all_of(problems, [](const input::Diagnostic& problem) {
           return problem.error.code == base::ErrorCode::kNotFound;
         });
}

std::optional<std::string> EmptyDirectoryOf(const std::string& path, const SearchOptions& search) {
  const std::size_t wildcard = path.find_first_of("*?[");
  if (wildcard == std::string::npos && input::HasManifestExtension(path)) return std::nullopt;
  if (input::IsOciUrl(path) || !NamesNoFile(path, search)) return std::nullopt;
  return wildcard == std::string::npos ? path : path.substr(0, path.rfind('/', wildcard) + 1) + ".";
}

std::set<std::string> NamedFilesIn(std::span<const std::string> arguments) {
  std::set<std::string> files;
  for (const std::string& argument : arguments) {
    if (argument == "-" || (Exists(argument) && !IsFile(argument))) continue;
    input::Diagnostics reported;  // by whoever reads the files
    for (const input::InputFile& file : input::ExpandPaths({&argument, 1}, &reported)) {
      if (!file.from_folder) files.insert(AbsolutePath(file.path));
    }
  }
  return files;
}

void InputPaths::Add(std::span<const std::string> arguments) {
  for (const std::string& argument : arguments) {
    if (argument == "-") continue;
    if (Exists(argument)) {
      paths_.insert(AbsolutePath(argument));
      continue;
    }
    input::Diagnostics reported;  // by whoever reads the files
    for (const input::InputFile& match : input::ExpandPaths({&argument, 1}, &reported))
      paths_.insert(AbsolutePath(match.path));
  }
}

bool InputPaths::Contains(std::string_view path) const {
  for (std::size_t end = path.size(); end != 0 && end != std::string_view::npos;
       end = path.rfind('/', end - 1)) {
    if (paths_.contains(path.substr(0, end))) return true;
  }
  return false;
}

bool InputPaths::Overlaps(const std::string& directory) const {
  return HasAtOrBelow(paths_, directory) || Contains(directory);
}

std::set<std::string> InputPaths::Repositories() const {
  std::set<std::string> repositories;
  for (const std::string& path : paths_) repositories.insert(RepositoryOf(path));
  repositories.erase("");
  return repositories;
}

void RepositoryFiles::AddInputs(std::span<const std::string> arguments) {
  inputs_.Add(arguments);
  const auto is_input = [this](const input::InputFile& file) {
    return inputs_.Contains(file.path);
  };
  for (auto& [repository, listing] : listings_) std::erase_if(listing, is_input);
}

const std::vector<input::InputFile>& RepositoryFiles::Outside(const std::string& repository) {
  const auto [known, is_new] = listings_.try_emplace(repository);
  std::vector<input::InputFile>& listing = known->second;
  if (!is_new || repository.empty() || inputs_.Contains(repository)) return listing;
  input::Diagnostics ignored;  // these files are not inputs of the run
  listing = input::ExpandPaths({&repository, 1}, &ignored, this);
  std::erase_if(listing, [](const input::InputFile& file) {
    return file.size > kLargestIndexedFile || input::HasTemplateName(file.path);
  });
  return listing;
}

bool RepositoryFiles::IsOmitted(const std::string& path) {
  const auto [known, is_new] = omitted_.try_emplace(path, false);
  if (!is_new || FileNameOf(path).empty() || Exists(path + "/.git") ||
      (path == working_directory_ && RepositoryOf(path).empty()))
    return known->second;
  return known->second = IsOmitted(path.substr(0, path.rfind('/'))) ||
                         (Exists(path) ? filter_.LeavesOut(path, IsDirectory(path))
                                       : filter_.WouldLeaveOut(path));
}

bool RepositoryFiles::LeavesOut(const std::string& path, bool is_folder) {
  return inputs_.paths().contains(path) || filter_.LeavesOut(path, is_folder);
}

}  // namespace portcullis::project
