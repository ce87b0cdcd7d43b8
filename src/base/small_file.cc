// Reads files of up to 1 MiB, such as mounted tokens and certificates, and tells when they change.

#include "base/small_file.h"

#include <sys/stat.h>

#include <array>
#include <cstddef>
#include <cstdio>
#include <cstring>

#include "base/platform.h"
#include "base/read_files.h"

namespace portcullis::base {

Error FileError(const std::string& path) {
  return {ErrorCode::kIo, path + ": " + std::strerror(errno)};
}

std::string FileVersion(const std::string& path) {
  struct stat file = {};
  if (path.empty() || ::stat(path.c_str(), &file) != 0) return {};
  const timespec changed = StatusChangeTime(file);
  return std::to_string(file.st_ino) + " " + std::to_string(file.st_size) + " " +
         std::to_string(changed.tv_sec) + " " + std::to_string(changed.tv_nsec);
}

Result<std::string> ReadSmallFile(const std::string& path) {
  constexpr std::size_t kMaxFile = std::size_t{1} << 20;
  std::FILE* file = std::fopen(path.c_str(), "rbe");
  if (file == nullptr) return FileError(path);
  NoteRead(path);
  std::string out;
  std::array<char, 4096> buffer;
  for (std::size_t size = 0; (size = std::fread(buffer.data(), 1, buffer.size(), file)) != 0;) {
    out.append(buffer.data(), size);
    if (out.size() > kMaxFile) break;
  }
  const bool failed = std::ferror(file) != 0;
  Error error = FileError(path);
  std::fclose(file);
  if (failed) return error;
  if (out.size() > kMaxFile) return Error(ErrorCode::kInvalid, path + " is too large");
  return out;
}

}  // namespace portcullis::base
