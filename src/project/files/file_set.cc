#include "project/files/file_set.h"

namespace portcullis::project {

void FileSet::Add(std::string_view names, const std::string& repository) {
  while (!names.empty()) {
    const std::size_t end = names.find('\0');
    files_.insert(repository + "/" + std::string(names.substr(0, end)));
    if (end == std::string_view::npos) return;
    names.remove_prefix(end + 1);
  }
}

bool FileSet::Contains(const std::string& path) const {
  if (files_.contains(path)) return true;
  const std::string below = path.ends_with('/') ? path : path + "/";
  const auto first = files_.lower_bound(below);
  return first != files_.end() && first->starts_with(below);
}

}  // namespace portcullis::project
