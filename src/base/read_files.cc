#include "base/read_files.h"

#include <sys/stat.h>

#include <atomic>
#include <mutex>
#include <optional>
#include <set>
#include <utility>

#include "base/output_file.h"

namespace portcullis::base {
namespace {

using DeviceAndInode = std::pair<dev_t, ino_t>;

std::atomic<bool> remembers_read_files = false;
std::mutex read_files_mutex;
std::set<DeviceAndInode> read_files;

// Writing to a pipe or a device replaces nothing, so only regular files count.
std::optional<DeviceAndInode> RegularFileAt(const std::string& path) {
  struct stat file = {};
  if (::stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode)) return std::nullopt;
  return DeviceAndInode(file.st_dev, file.st_ino);
}

}  // namespace

void RememberReadFiles(bool is_on) { remembers_read_files = is_on; }

void NoteRead(const std::string& path) {
  if (!remembers_read_files) return;
  const auto file = RegularFileAt(path);
  const std::lock_guard lock(read_files_mutex);
  if (file) read_files.insert(*file);
}

bool WasRead(const std::string& path) {
  const auto file = RegularFileAt(path);
  const std::lock_guard lock(read_files_mutex);
  return file && read_files.contains(*file);
}

Result<void> WriteUnlessRead(const std::string& path, std::string_view text) {
  if (WasRead(path)) return OutputError(path, "the file is an input and was not overwritten");
  return WriteWhole(path, text);
}

}  // namespace portcullis::base
