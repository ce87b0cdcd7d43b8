// Writes the files of `convert -o`. It writes none if one would overwrite an input, or, without
// --force, a file with other contents.

#include "convert/repository/output.h"

#include "base/output_file.h"
#include "base/read_files.h"
#include "project/system/paths.h"

namespace portcullis::convert {

namespace fs = std::filesystem;

base::ErrorList Output::Write(const fs::path& directory, bool replaces) const {
  std::error_code ignored;  // WriteWhole reports a missing directory
  // Create the directory before checking the files, because a path like "new/../old" resolves only
  // once "new" exists.
  if (!files_.empty()) fs::create_directories(directory, ignored);
  base::ErrorList errors;
  for (const auto& [place, text] : files_) {
    const std::string file = directory / place;
    if (base::WasRead(file)) {
      errors.emplace_back(base::ErrorCode::kForbidden,
                          file + " is an input; choose another directory for -o");
    } else if (!replaces && project::Exists(file) && project::FileText(file) != text) {
      errors.emplace_back(base::ErrorCode::kDuplicate,
                          file + " exists with other contents; pass --force to replace it");
    }
  }
  if (!errors.empty()) {
    errors.emplace_back(base::ErrorCode::kIo, "no file was written");
    return errors;
  }
  for (const auto& [place, text] : files_) {
    const fs::path file = directory / place;
    fs::create_directories(file.parent_path(), ignored);
    if (auto written = base::WriteWhole(file, text); !written.ok()) return {written.TakeError()};
  }
  return {};
}

}  // namespace portcullis::convert
