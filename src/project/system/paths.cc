#include "project/system/paths.h"

#include <sys/stat.h>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iterator>
#include <map>
#include <system_error>

#include "input/files.h"
#include "input/source_names.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;

// Returns the file's `st_mode`, or 0 if there is no such file.
mode_t TypeOf(const std::string& path, bool follows_links = true) {
  struct stat status = {};
  return (follows_links ? ::stat : ::lstat)(path.c_str(), &status) == 0 ? status.st_mode : 0;
}

}  // namespace

std::string AbsolutePath(const std::string& path) {
  std::error_code error;
  // Resolving takes a system call for each step, so the directories of a path are resolved once.
  std::string entry = path.starts_with('/') ? path : fs::current_path(error).native() + "/" + path;
  if (entry.ends_with('/')) entry.pop_back();
  const std::string_view name = FileNameOf(entry);
  const mode_t type = error || name.empty() || name[0] == '.' ? 0 : TypeOf(entry, false);
  if (type != 0 && !S_ISLNK(type)) {
    thread_local std::map<std::string, std::string> directories;
    const auto [known, is_new] = directories.try_emplace(entry.substr(0, entry.rfind('/') + 1));
    if (is_new) known->second = AbsolutePath(known->first);
    return (known->second == "/" ? "" : known->second) + "/" + std::string(name);
  }
  const fs::path out = fs::weakly_canonical(path.empty() ? "." : path, error);
  // If the path does not exist, links are resolved only in its leading part that does.
  return fs::absolute(error ? fs::path(path) : out, error).lexically_normal().string();
}

std::string SourcePath(std::string_view input) {
  return AbsolutePath(std::string(input::RenderedSource(input)));
}

std::string ShownPath(const std::string& path) {
  std::error_code error;
  return fs::path(path).lexically_proximate(fs::current_path(error)).string();
}

std::string RepositoryOf(const std::string& directory) {
  // Many files share their directories, so each directory is looked at once.
  thread_local std::map<std::string, bool> is_root;
  for (std::string at = AbsolutePath(directory);;
       at.resize(std::max<std::size_t>(at.rfind('/'), 1))) {
    const auto [known, is_new] = is_root.try_emplace(at);
    if (is_new) known->second = Exists(at + "/.git");
    if (known->second) return at;
    if (at.size() < 2 || !at.starts_with('/')) return {};
  }
}

std::string JoinPath(const std::string& directory, std::string_view name) {
  const fs::path path = (fs::path(directory) / name).lexically_normal();
  return (path.has_filename() ? path : path.parent_path()).string();
}

bool IsAtOrBelow(std::string_view path, std::string_view directory) {
  if (directory.ends_with('/')) directory.remove_suffix(1);
  return path.starts_with(directory) &&
         (path.size() == directory.size() || path[directory.size()] == '/');
}

bool HasAtOrBelow(const PathSet& paths, const std::string& path) {
  const std::string below = path.ends_with('/') ? path : path + "/";
  const auto first = paths.lower_bound(below);
  return paths.contains(path) || (first != paths.end() && first->starts_with(below));
}

bool LiesInChart(const std::string& file) {
  for (auto at = std::filesystem::path(file).parent_path(); at.has_relative_path();
       at = at.parent_path()) {
    if (Exists(at / "Chart.yaml")) return true;
  }
  return false;
}

bool Exists(const std::string& path) { return TypeOf(path) != 0; }
bool IsFile(const std::string& path) { return S_ISREG(TypeOf(path)); }
bool IsDirectory(const std::string& path) { return S_ISDIR(TypeOf(path)); }
bool IsLink(const std::string& path) { return S_ISLNK(TypeOf(path, false)); }

std::string FileText(const std::string& path) {
  struct stat status = {};
  if (::stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return "";
  auto text = input::ReadWhole({.path = path, .size = static_cast<std::uint64_t>(status.st_size)});
  return text.ok() ? std::move(*text) : "";
}

std::optional<std::string> FileBytes(const std::string& path) {
  struct stat status = {};
  if (::stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return std::nullopt;
  std::FILE* stream = std::fopen(path.c_str(), "rbe");
  if (stream == nullptr) return std::nullopt;
  std::string bytes(static_cast<std::size_t>(status.st_size), '\0');
  const bool is_whole = std::fread(bytes.data(), 1, bytes.size(), stream) == bytes.size() &&
                        std::fgetc(stream) == EOF;
  std::fclose(stream);
  if (!is_whole) return std::nullopt;
  return bytes;
}

std::vector<std::string> AllEntriesOf(const std::string& directory, std::error_code& error) {
  std::vector<std::string> entries;
  for (fs::directory_iterator at(directory, error), end; !error && at != end; at.increment(error)) {
    if (FileNameOf(at->path().native()) != ".git") entries.push_back(at->path().string());
  }
  std::ranges::sort(entries);
  return entries;
}

std::vector<std::string> VisibleEntriesOf(const std::string& directory) {
  std::error_code ignored;
  std::vector<std::string> entries = AllEntriesOf(directory, ignored);
  std::erase_if(entries, [](const std::string& path) { return FileNameOf(path).starts_with('.'); });
  return entries;
}

std::vector<std::string> VisibleFilesBelow(const std::string& directory) {
  std::vector<std::string> files;
  for (std::string& entry : VisibleEntriesOf(directory)) {
    if (IsFile(entry)) {
      files.push_back(std::move(entry));
    } else if (!IsLink(entry)) {
      std::ranges::move(VisibleFilesBelow(entry), std::back_inserter(files));
    }
  }
  return files;
}

void LinkSurroundings(const std::string& directory, const std::string& top,
                      const std::string& prefix) {
  std::error_code ignored;
  for (fs::path at = directory; at != top && at.has_relative_path(); at = at.parent_path()) {
    for (const std::string& sibling : AllEntriesOf(at.parent_path(), ignored)) {
      if (sibling != prefix) fs::create_symlink(sibling, prefix + sibling, ignored);
    }
  }
}

}  // namespace portcullis::project
