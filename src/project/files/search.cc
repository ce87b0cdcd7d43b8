#include "project/files/search.h"

#include <cstddef>
#include <filesystem>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "input/template_names.h"
#include "project/system/process.h"

namespace portcullis::project {

namespace fs = std::filesystem;

SearchFilter::SearchFilter(const SearchOptions& options)
    : exclude_folder_(AbsolutePath(options.exclude_folder)), gitignore_(options.gitignore) {
  for (std::string_view pattern : options.excludes) {
    // As a shell completes the names of files.
    if (pattern.starts_with("./")) pattern.remove_prefix(1);
    if (pattern.starts_with(exclude_folder_ + "/")) pattern.remove_prefix(exclude_folder_.size());
    excludes_.AddLine(pattern);
  }
}

const SearchFilter::Folder* SearchFilter::FolderAt(const std::string& path) {
  const auto known = folders_.find(path);
  if (known != folders_.end()) return known->second.get();
  const fs::path at(path);
  const bool is_root = Exists(at / ".git");
  const Folder* parent =
      is_root || !at.has_relative_path() ? nullptr : FolderAt(at.parent_path().string());
  std::unique_ptr<Folder> folder;
  if (is_root || parent != nullptr) {
    folder = std::make_unique<Folder>();
    folder->name = at.filename().string();
    folder->parent = parent;
    folder->rules.AddText(FileText(at / ".gitignore"));
    if (is_root) folder->repository.AddText(FileText(at / ".git/info/exclude"));
  }
  return folders_.emplace(path, std::move(folder)).first->second.get();
}

bool SearchFilter::IsIgnoredByGit(const std::string& parent, const std::string& name,
                                  bool is_folder) {
  using Verdict = IgnoreRules::Verdict;
  std::string path = name;  // relative to `folder`
  for (const Folder* folder = FolderAt(parent); folder != nullptr; folder = folder->parent) {
    Verdict verdict = folder->rules.Judge(path, is_folder);
    if (verdict == Verdict::kNone) verdict = folder->repository.Judge(path, is_folder);
    if (verdict != Verdict::kNone) return verdict == Verdict::kIgnored;
    path = folder->name + "/" + path;
  }
  return false;
}

bool SearchFilter::IsTracked(const std::string& path) {
  const std::string root = RepositoryOf(fs::path(path).parent_path().string());
  const auto [known, is_new] = tracked_.try_emplace(root);
  if (is_new) {
    auto paths =
        PathsFromGit(root, {"ls-files", "-z", "--cached", "--ignored", "--exclude-standard"});
    if (paths.ok()) known->second = std::move(paths).value();
  }
  return !known->second || HasAtOrBelow(*known->second, path);
}

bool SearchFilter::LeavesOut(const std::string& path, bool is_folder) {
  if (excludes_.empty() && !gitignore_) return false;
  const std::string name = path.substr(path.rfind('/') + 1);
  const std::string parent = path.substr(0, path.size() - name.size());
  if (last_absolute_.empty() || parent != last_parent_) {
    last_parent_ = parent;
    last_absolute_ = AbsolutePath(parent);
  }
  if (!excludes_.empty()) {
    const fs::path relative = (fs::path(last_absolute_) / name).lexically_relative(exclude_folder_);
    if (excludes_.Judge(relative.string(), is_folder) == IgnoreRules::Verdict::kIgnored)
      return true;
  }
  if (!gitignore_) return false;
  const bool is_in_ignored = partly_.contains(last_absolute_);
  if (!is_in_ignored && !IsIgnoredByGit(last_absolute_, name, is_folder)) return false;
  const std::string absolute = last_absolute_ + "/" + name;
  if (!IsTracked(absolute)) return true;
  if (is_folder) partly_.insert(absolute);
  return false;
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
                         filter_.LeavesOut(path, IsDirectory(path));
}

bool RepositoryFiles::LeavesOut(const std::string& path, bool is_folder) {
  return inputs_.paths().contains(path) || filter_.LeavesOut(path, is_folder);
}

}  // namespace portcullis::project
