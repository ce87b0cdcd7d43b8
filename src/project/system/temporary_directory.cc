#include "project/system/temporary_directory.h"
#include "project/system/paths.h"

#include <cstdlib>
#include <filesystem>
#include <string>

namespace portcullis::project {

TemporaryDirectory::~TemporaryDirectory() {
  std::error_code ignored;
  if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
}

base::Result<std::string> TemporaryDirectory::Path() {
  if (!path_.empty()) return path_;
  std::error_code error;
  std::string name = (std::filesystem::temp_directory_path(error) / "portcullis-XXXXXX").string();
  if (error || ::mkdtemp(name.data()) == nullptr)
    return base::Error(base::ErrorCode::kIo, "cannot create a temporary directory");
  path_ = AbsolutePath(name);
  return path_;
}

}  // namespace portcullis::project
