#include "world/places.h"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "input/files.h"
#include "input/source_names.h"

namespace portcullis::world {
namespace {

// Returns the working directory with a trailing slash. The program never changes it.
const std::string& WorkingDirectoryWithSlash() {
  static const std::string kDirectory = [] {
    std::error_code ignored;
    return (std::filesystem::current_path(ignored) / "").native();
  }();
  return kDirectory;
}

// Returns the root of the repository around the working directory, with a trailing slash. Outside a
// repository it returns an empty string.
const std::string& WorkingRepositoryWithSlash() {
  static const std::string kRoot = [] {
    std::error_code ignored;
    std::string directory = WorkingDirectoryWithSlash();
    while (directory.size() > 1 && !std::filesystem::exists(directory + ".git", ignored))
      directory.resize(directory.rfind('/', directory.size() - 2) + 1);
    return directory.size() > 1 ? directory : std::string();
  }();
  return kRoot;
}

}  // namespace

std::string AbsoluteName(std::string_view name) {
  std::string path;
  if (!name.starts_with('/')) {
    path.reserve(WorkingDirectoryWithSlash().size() + name.size() + 1);
    path = WorkingDirectoryWithSlash();
  }
  while (!name.empty()) {
    const std::string_view step = name.substr(0, std::min(name.find('/'), name.size() - 1) + 1);
    name.remove_prefix(step.size());
    if (step == "../" || step == "..") {
      if (path.size() > 1) path.resize(path.rfind('/', path.size() - 2) + 1);
    } else if (step != "./" && step != "." && (step != "/" || path.empty())) {
      path += step;
    }
  }
  return path;
}

std::string AbsoluteSource(std::string_view name) {
  const std::string_view source = input::RenderedSource(name);
  std::string path = AbsoluteName(source);
  if (source.size() != name.size() && !input::HasManifestExtension(source) && !path.ends_with('/'))
    path += '/';
  return path;
}

std::size_t SharedDirectoryLength(std::string_view a, std::string_view b) {
  const auto same = static_cast<std::size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
  return a.substr(0, same).rfind('/') + 1;
}

std::string_view PartBelow(std::string_view path, std::size_t shared) {
  const std::string& root = WorkingRepositoryWithSlash();
  // A checkout of another revision repeats the repository's path below a temporary directory.
  const std::size_t start = path.find(root);
  return path.substr(start == std::string_view::npos ? shared
                                                     : std::max(shared, start + root.size()));
}

}  // namespace portcullis::world
