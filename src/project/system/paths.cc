#include "project/system/paths.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <system_error>

#include "input/files.h"
#include "input/source_names.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;

fs::file_status StatusOf(const std::string& path, bool follows_links = true) {
  std::error_code ignored;
  return follows_links ? fs::status(path, ignored) : fs::symlink_status(path, ignored);
}

}  // namespace

std::string AbsolutePath(const std::string& path) {
  std::error_code error;
  const fs::path out = fs::weakly_canonical(path.empty() ? "." : path, error);
  if (error) return fs::absolute(path, error).lexically_normal().string();
  // Of a path that does not exist only the front is without links.
  return out.is_absolute() ? out.string() : fs::absolute(out, error).lexically_normal().string();
}

std::string SourcePath(std::string_view input) {
  return AbsolutePath(std::string(input::RenderedSource(input)));
}

std::string ShownPath(const std::string& path) {
  std::error_code error;
  return fs::path(path).lexically_proximate(fs::current_path(error)).string();
}

std::string RepositoryOf(const std::string& folder) {
  for (fs::path at = AbsolutePath(folder);; at = at.parent_path()) {
    if (Exists(at / ".git")) return at.string();
    if (!at.has_relative_path()) return {};
  }
}

std::string JoinPath(const std::string& directory, std::string_view name) {
  const fs::path path = (fs::path(directory) / name).lexically_normal();
  return (path.has_filename() ? path : path.parent_path()).string();
}

std::vector<std::string_view> Split(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  for (std::size_t at = 0, end = 0; at < text.size(); at = end + 1) {
    end = std::min(text.find(separator, at), text.size());
    if (end != at) parts.push_back(text.substr(at, end - at));
  }
  return parts;
}

bool HasAtOrBelow(const PathSet& paths, const std::string& path) {
  const std::string below = path.ends_with('/') ? path : path + "/";
  const auto first = paths.lower_bound(below);
  return paths.contains(path) || (first != paths.end() && first->starts_with(below));
}

bool Exists(const std::string& path) { return fs::exists(StatusOf(path)); }
bool IsFile(const std::string& path) { return fs::is_regular_file(StatusOf(path)); }
bool IsDirectory(const std::string& path) { return fs::is_directory(StatusOf(path)); }
bool IsLink(const std::string& path) { return fs::is_symlink(StatusOf(path, false)); }

std::string FileText(const std::string& path) {
  return IsFile(path) ? input::ReadWhole({.path = path}).value_or("") : "";
}

std::vector<std::string> VisibleEntriesOf(const std::string& directory) {
  std::vector<std::string> entries;
  std::error_code error;
  for (fs::directory_iterator at(directory, error), end; !error && at != end; at.increment(error)) {
    if (!FileNameOf(at->path().native()).starts_with('.')) entries.push_back(at->path().string());
  }
  std::ranges::sort(entries);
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

}  // namespace portcullis::project
