#include "base/output_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

namespace portcullis::base {

namespace fs = std::filesystem;

Error OutputError(const std::string& path, std::string message, int code) {
  if (code != 0) message += std::string(": ") + std::strerror(code);
  Error error(ErrorCode::kIo, std::move(message));
  error.span.file = path;
  return error;
}

Result<std::string> ResolveLinks(const std::string& path) {
  constexpr int kMaxLinks = 40;
  fs::path out = path;
  std::error_code error;
  for (int i = 0; i < kMaxLinks; ++i) {
    if (!fs::is_symlink(fs::symlink_status(out, error))) return out.string();
    const fs::path next = fs::read_symlink(out, error);
    if (error) return OutputError(path, "cannot write the file", error.value());
    out = next.is_absolute() ? next : out.parent_path() / next;
  }
  return OutputError(path, "cannot write the file", ELOOP);
}

std::string FolderOf(const std::string& path) {
  const std::string folder = fs::path(path).parent_path().string();
  return folder.empty() ? "." : folder;
}

Result<std::FILE*> OpenBeside(const std::string& target, std::string* temporary) {
  int descriptor = -1;
  struct stat known = {};
  const bool exists = ::stat(target.c_str(), &known) == 0;
  if (exists && !S_ISREG(known.st_mode)) {
    descriptor = ::open(target.c_str(), O_WRONLY | O_CLOEXEC);
  } else {
    *temporary = FolderOf(target) + "/." + fs::path(target).filename().string() + "." +
                 std::to_string(::getpid()) + ".part";
    constexpr int kMode = 0666;
    descriptor = ::open(temporary->c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW,
                        exists ? 0600 : kMode);
    // The file that is replaced hands on its owner, where that is allowed, and its permissions.
    if (descriptor >= 0 && exists) {
      const bool same_owner = ::fchown(descriptor, known.st_uid, known.st_gid) == 0;
      constexpr mode_t kPermissions = 0777;
      if (::fchmod(descriptor, known.st_mode & kPermissions) != 0 && same_owner) {
        const int code = errno;
        ::close(descriptor);
        return OutputError(target, "cannot write the file", code);
      }
    }
  }
  std::FILE* file = descriptor < 0 ? nullptr : ::fdopen(descriptor, "w");
  if (file == nullptr) return OutputError(target, "cannot write the file", errno);
  return file;
}

OutputFile::~OutputFile() {
  if (stream_ != nullptr) std::fclose(stream_);
  if (!temporary_.empty()) ::unlink(temporary_.c_str());
}

Result<void> OutputFile::Open() {
  std::error_code error;
  // A link to a pipe, as `>(jq .)` of a shell is one, can be opened and leads to no name.
  const fs::file_type type = fs::status(path_, error).type();
  if (type == fs::file_type::fifo || type == fs::file_type::character) {
    target_ = path_;
  } else {
    PC_ASSIGN(target_, ResolveLinks(path_));
  }
  if (fs::is_directory(target_, error)) return OutputError(path_, "cannot write the file", EISDIR);
  if (fs::exists(target_, error) && ::access(target_.c_str(), W_OK) != 0) {
    return OutputError(path_, "cannot write the file", errno);
  }
  PC_ASSIGN(stream_, OpenBeside(target_, &temporary_));
  return {};
}

Result<void> OutputFile::Commit() {
  if (stream_ == nullptr) return {};
  std::FILE* file = std::exchange(stream_, nullptr);
  const bool written = std::fflush(file) == 0 && std::ferror(file) == 0;
  const int code = errno;
  if (std::fclose(file) != 0 || !written) {
    return OutputError(path_, "cannot write the file", written ? errno : code);
  }
  if (temporary_.empty()) return {};
  if (std::rename(temporary_.c_str(), target_.c_str()) != 0) {
    return OutputError(path_, "cannot write the file", errno);
  }
  temporary_.clear();
  return {};
}

Result<void> WriteWhole(const std::string& path, std::string_view text) {
  OutputFile file(path);
  PC_TRY(file.Open());
  std::fwrite(text.data(), 1, text.size(), file.stream());  // Commit tells of failures
  return file.Commit();
}

}  // namespace portcullis::base
