#include "server/policy_paths.h"

#include <filesystem>
#include <system_error>

namespace portcullis::server {
namespace {

namespace fs = std::filesystem;

constexpr int kMaxFolderDepth = 32;

// Adds `folder` and all its subdirectories to `out`, following symbolic links and skipping hidden
// directories.
void AddFolders(const fs::path& folder, int depth, std::set<std::string>& seen,
                std::vector<std::string>& out) {
  std::error_code error;
  const fs::path canonical = fs::canonical(folder, error);
  if (error || depth > kMaxFolderDepth || !seen.insert(canonical.string()).second) return;
  out.push_back(folder.string());
  fs::directory_iterator it(folder, error);
  for (; !error && it != fs::directory_iterator(); it.increment(error)) {
    std::error_code ignored;
    if (it->path().filename().string().starts_with('.') || !it->is_directory(ignored)) continue;
    AddFolders(it->path(), depth + 1, seen, out);
  }
}

}  // namespace

std::vector<std::string> FoldersOf(const std::vector<std::string>& paths) {
  std::set<std::string> seen;
  std::vector<std::string> out;
  for (const std::string& path : paths) {
    std::error_code error;
    if (fs::is_directory(path, error)) {
      AddFolders(path, 0, seen, out);
      continue;
    }
    // A file can be replaced in its own directory or, if it is a symbolic link, in the directory of
    // its target.
    for (const fs::path& file : {fs::absolute(path, error), fs::canonical(path, error)}) {
      const std::string folder = file.parent_path().string();
      if (!folder.empty() && seen.insert(folder).second) out.push_back(folder);
    }
  }
  return out;
}

std::set<std::string> SkippedFiles(const std::vector<std::string>& paths,
                                   const std::vector<input::InputFile>& read) {
  std::error_code error;
  std::set<fs::path> known;
  for (const input::InputFile& file : read) known.insert(fs::canonical(file.path, error));
  std::set<std::string> seen;
  std::vector<std::string> folders;
  for (const std::string& path : paths) {
    if (fs::is_directory(path, error)) AddFolders(path, 0, seen, folders);
  }
  std::set<std::string> out;
  for (const std::string& folder : folders) {
    for (fs::directory_iterator it(folder, error); it != fs::directory_iterator();
         it.increment(error)) {
      const std::string name = it->path().filename().string();
      if (it->is_regular_file(error) && !known.contains(fs::canonical(it->path(), error)) &&
          (!name.starts_with('.') || input::HasManifestExtension(name)))
        out.insert(it->path().string());
    }
  }
  return out;
}

}  // namespace portcullis::server
