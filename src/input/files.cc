#include "input/files.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <sys/stat.h>
#include <unistd.h>
#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <set>
#include <system_error>

#include <dirent.h>
#include <unordered_set>
#include "base/read_files.h"
#include "base/strings.h"
#include "base/text.h"
#include "input/oci_inputs.h"
#include "input/template_names.h"

namespace portcullis::input {
namespace {

namespace fs = std::filesystem;

constexpr int kMaxFolderDepth = 256;
constexpr std::uint64_t kMaxSpool = std::uint64_t{4} << 30;

bool IsGlob(std::string_view path) { return path.find_first_of("*?[") != std::string_view::npos; }

// Names of a folder in byte order; hidden ones left out.
std::vector<std::string> SortedNames(const std::string& folder, std::error_code* error) {
  std::vector<std::string> names;
  DIR* directory = ::opendir(folder.c_str());
  while (directory != nullptr) {
    errno = 0;
    const dirent* entry = ::readdir(directory);
    if (entry == nullptr) break;
    if (entry->d_name[0] != '.') names.emplace_back(entry->d_name);
  }
  if (errno != 0) error->assign(errno, std::generic_category());
  if (directory != nullptr) ::closedir(directory);
  std::ranges::sort(names);
  return names;
}

class Expander {
 public:
  Expander(Diagnostics* diagnostics, FolderFilter* filter)
      : diagnostics_(*diagnostics), filter_(filter) {}

  void Add(const std::string& path) {
    folders_.clear();
    if (path == "-") {
      AddStdin();
      return;
    }
    std::error_code error;
    const fs::file_status status = fs::status(path, error);
    if (fs::exists(status)) {
      AddExisting(path, status);
    } else if (IsOciUrl(path)) {
      diagnostics_.push_back({Severity::kError, OciRefusal(path)});
    } else if (path.ends_with("/...")) {
      Add(path.substr(0, path.size() - 4));
    } else if (IsGlob(path)) {
      AddGlob(path);
    } else if (!FailIfUnreadable(path, error)) {
      FailMissing(path);
    }
  }

  std::vector<InputFile> Take() { return std::move(files_); }

 private:
  // Only the search of a repository, which has a filter, accounts for Helmfiles and templates.
  bool IsSearchedFor(std::string_view path) const {
    return HasManifestExtension(path) || path.substr(path.rfind('/') + 1) == "Kustomization" ||
           (filter_ != nullptr && HasTemplateName(path));
  }

  void Fail(const std::string& path, base::ErrorCode code, std::string message,
            std::string hint = {}) {
    base::Error error(code, std::move(message));
    error.span.file = path;
    error.hint = std::move(hint);
    diagnostics_.push_back({Severity::kError, std::move(error)});
  }

  // Reports a failed call about `path`, unless it only says that nothing is there. Returns true if
  // it reported one. The path may be a directory of manifests, which must not vanish from the run.
  bool FailIfUnreadable(const fs::path& path, const std::error_code& error) {
    if (!error || error == std::errc::no_such_file_or_directory ||
        error == std::errc::not_a_directory || error == std::errc::too_many_symbolic_link_levels)
      return false;
    ++found_;
    Fail(path.string(), base::ErrorCode::kIo, "open " + path.string() + ": " + error.message());
    return true;
  }

  // Reports a directory that lies too deep, because its manifests must not vanish from the run.
  bool MayDescendInto(const fs::path& folder, int depth) {
    if (depth < kMaxFolderDepth) return true;
    ++found_;
    Fail(folder.string(), base::ErrorCode::kResourceLimit,
         "the directory lies more than " + std::to_string(kMaxFolderDepth) +
             " levels deep: it was not read",
         "move it up, or exclude it");
    return false;
  }

  void FailMissing(const std::string& path) {
    const fs::path folder = fs::path(path).parent_path();
    const std::string name = fs::path(path).filename().string();
    std::error_code error;
    const std::vector<std::string> names = SortedNames(folder.empty() ? "." : folder, &error);
    std::string hint;
    if (const std::string_view near = base::ClosestName(name, names);
        !near.empty() && !name.empty()) {
      hint = "did you mean " + (folder / near).string() + "?";
    }
    Fail(path, base::ErrorCode::kNotFound, "open " + path + ": no such file or directory", hint);
  }

  void AddExisting(const std::string& path, const fs::file_status& status) {
    if (!fs::is_directory(status)) {
      AddFile(path, status);
      return;
    }
    const std::size_t before = found_;
    left_out_ = 0;
    AddFolder(path, 0);
    if (found_ == before) {
      Fail(path, base::ErrorCode::kNotFound, "the directory contains no .yaml, .yml or .json file",
           left_out_ == 0 ? "" : "its files are excluded, or ignored by git");
    }
  }

  void AddFolder(const fs::path& folder, int depth) {
    if (!EnterFolder(folder)) return;
    std::error_code error;
    // `./deploy/web.yaml` is called as everybody else calls it.
    const std::string prefix = folder == "." ? "" : (folder / "").string();
    const fs::path resolved = fs::weakly_canonical(folder, error);
    const std::string canonical = ((error ? folder : resolved) / "").string();
    for (const std::string& name : SortedNames(folder, &error)) {
      if (AddPlainFile(prefix + name, canonical + name)) continue;
      const fs::path entry = prefix + name;
      std::error_code status_error;
      const fs::file_status status = fs::status(entry, status_error);
      if (!fs::is_directory(status) && !IsSearchedFor(entry.string())) {
        if (status_error && !LeavesOut(entry, fs::file_status(fs::file_type::directory)))
          FailIfUnreadable(entry, status_error);
        continue;
      }
      if (LeavesOut(entry, status)) continue;
      if (fs::is_directory(status)) {
        if (MayDescendInto(entry, depth)) AddFolder(entry, depth + 1);
      } else if (fs::exists(status) && !fs::is_regular_file(status)) {
        // Reading a pipe that nobody named could wait for ever.
        ++found_;
        Fail(entry.string(), base::ErrorCode::kIo,
             "not a regular file or directory: it was not read", "pass it explicitly to read it");
      } else {
        AddFile(entry.string(), status, true);
      }
    }
    if (error)
      Fail(folder.string(), base::ErrorCode::kIo,
           "open " + folder.string() + ": " + error.message());
  }

  // The common case, with one system call. False if the entry is not a regular file.
  bool AddPlainFile(std::string path, std::string canonical) {
    struct stat info{};
    if (::lstat(path.c_str(), &info) != 0 || !S_ISREG(info.st_mode)) return false;
    if (!IsSearchedFor(path)) return true;
    if (filter_ != nullptr && filter_->LeavesOut(path, false)) {
      ++left_out_;
      return true;
    }
    ++found_;
    if (seen_.insert(std::move(canonical)).second)
      files_.push_back(
          {std::move(path), static_cast<std::uint64_t>(info.st_size), nullptr, true, {}});
    return true;
  }

  bool LeavesOut(const fs::path& entry, const fs::file_status& status) {
    if (filter_ == nullptr || !filter_->LeavesOut(entry.string(), fs::is_directory(status))) {
      return false;
    }
    ++left_out_;
    return true;
  }

  // Links may lead back up, and several ways to one folder.
  bool EnterFolder(const fs::path& folder) {
    std::error_code error;
    const fs::path canonical = fs::canonical(folder, error);
    return error || folders_.insert(canonical.string()).second;
  }

  void AddFile(const std::string& path, const fs::file_status& status, bool from_folder = false) {
    ++found_;
    if (fs::is_regular_file(status)) {
      std::error_code error;
      const fs::path canonical = fs::canonical(path, error);
      if (!error && !seen_.insert(canonical.string()).second) return;
      struct stat info{};
      if (::stat(path.c_str(), &info) != 0) {
        Fail(path, base::ErrorCode::kIo, "open " + path + ": " + std::strerror(errno));
        return;
      }
      files_.push_back({path, static_cast<std::uint64_t>(info.st_size), nullptr, from_folder, {}});
      return;
    }
    // Pipes and devices (process substitution) can be read only once.
    const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
      Fail(path, base::ErrorCode::kIo, "open " + path + ": " + std::strerror(errno));
      return;
    }
    AddSpool(path, fd);
    ::close(fd);
  }

  void AddStdin() {
    base::NoteRead("/dev/stdin");  // the shell may have redirected it from a file
    if (seen_.insert("-").second) AddSpool("-", STDIN_FILENO);
  }

  void AddSpool(const std::string& path, int source) {
    std::string name = "/tmp/portcullis-XXXXXX";
    if (const char* folder = std::getenv("TMPDIR"); folder != nullptr && *folder != '\0') {
      name = std::string(folder) + "/portcullis-XXXXXX";
    }
    const int fd = ::mkostemp(name.data(), O_CLOEXEC);
    if (fd < 0) {
      Fail(path, base::ErrorCode::kIo,
           "cannot create a temporary file: " + std::string(std::strerror(errno)));
      return;
    }
    ::unlink(name.c_str());
    auto spool = std::make_shared<const Spool>(fd);
    std::vector<char> buffer(std::size_t{1} << 16);
    std::uint64_t size = 0;
    bool is_utf16 = false;
    for (;;) {
      const ssize_t got = ::read(source, buffer.data(), buffer.size());
      if (got < 0 && errno == EINTR) continue;
      if (got == 0) break;
      if (got < 0 || !WriteAll(fd, buffer.data(), static_cast<std::size_t>(got))) {
        Fail(path, base::ErrorCode::kIo, "read " + path + ": " + std::strerror(errno));
        return;
      }
      const std::string_view block(buffer.data(), static_cast<std::size_t>(got));
      if (size == 0) is_utf16 = block.starts_with("\xFF\xFE") || block.starts_with("\xFE\xFF");
      size += block.size();
      // The reader will say where it is; an endless device must not fill the disk first.
      if (!is_utf16 && block.find('\0') != std::string_view::npos) break;
      if (size > kMaxSpool) {
        Fail(path, base::ErrorCode::kResourceLimit, "read " + path + ": more than 4 GiB",
             "inputs of this size must be files");
        return;
      }
    }
    files_.push_back({path, size, std::move(spool), false, {}});
  }

  static bool WriteAll(int fd, const char* data, std::size_t size) {
    while (size != 0) {
      const ssize_t put = ::write(fd, data, size);
      if (put < 0 && errno == EINTR) continue;
      if (put <= 0) return false;
      data += put;
      size -= static_cast<std::size_t>(put);
    }
    return true;
  }

  void AddGlob(const std::string& pattern) {
    std::vector<std::string> segments;
    const bool absolute = pattern.starts_with('/');
    for (std::size_t at = absolute ? 1 : 0; at <= pattern.size();) {
      const std::size_t end = std::min(pattern.find('/', at), pattern.size());
      if (end != at) segments.push_back(pattern.substr(at, end - at));
      at = end + 1;
    }
    const std::size_t before = found_;
    searches_ = std::ranges::find(segments, "**") != segments.end();
    WalkGlob(absolute ? "/" : "", segments, 0, 0);
    if (found_ == before) {
      Fail(pattern, base::ErrorCode::kNotFound, "no file matches " + pattern);
    }
  }

  void WalkGlob(const fs::path& at, const std::vector<std::string>& segments, std::size_t next,
                int depth) {
    if (next == segments.size()) {
      std::error_code error;
      const fs::file_status status = fs::status(at, error);
      if (fs::is_directory(status)) {
        AddFolder(at, depth);
      } else if (fs::exists(status)) {
        AddFile(at.string(), status, searches_);
      } else {
        FailIfUnreadable(at, error);
      }
      return;
    }
    const std::string& segment = segments[next];
    if (!IsGlob(segment)) {
      WalkGlob(at / segment, segments, next + 1, depth);
      return;
    }
    const bool any_depth = segment == "**";
    if (any_depth && next + 1 < segments.size()) WalkGlob(at, segments, next + 1, depth);
    std::error_code error;
    for (const std::string& name : SortedNames(at.empty() ? "." : at, &error)) {
      const fs::path path = at / name;
      std::error_code status_error;
      const fs::file_status status = fs::status(path, status_error);
      const bool is_folder = fs::is_directory(status);
      if (LeavesOut(path, status)) continue;
      const bool matches = any_depth || ::fnmatch(segment.c_str(), name.c_str(), FNM_NOESCAPE) == 0;
      if (!matches || FailIfUnreadable(path, status_error)) continue;
      if (any_depth) {
        if (is_folder && !fs::is_symlink(path, status_error)) {
          if (MayDescendInto(path, depth)) WalkGlob(path, segments, next, depth + 1);
        } else if (next + 1 == segments.size() && IsSearchedFor(path.string())) {
          AddFile(path.string(), status, true);
        }
      } else if (is_folder || next + 1 == segments.size()) {
        WalkGlob(path, segments, next + 1, depth);
      }
    }
    FailIfUnreadable(at.empty() ? "." : at, error);
  }

  Diagnostics& diagnostics_;
  FolderFilter* filter_;
  bool searches_ = false;  // the current glob has a `**`
  std::size_t left_out_ = 0;
  std::vector<InputFile> files_;
  std::unordered_set<std::string> seen_;
  std::set<std::string> folders_;  // below the current path
  std::size_t found_ = 0;
};

}  // namespace

Spool::~Spool() { ::close(fd_); }

bool HasManifestExtension(std::string_view path) {
  const std::size_t dot = path.rfind('.');
  if (dot == std::string_view::npos) return false;
  const std::string extension = base::Lower(path.substr(dot));
  return extension == ".yaml" || extension == ".yml" || extension == ".json";
}

base::Result<InputFile> FindFile(const std::string& path) {
  Diagnostics problems;
  std::vector<InputFile> files = ExpandPaths(std::span(&path, 1), &problems);
  if (!problems.empty()) return problems.front().error;
  if (files.size() != 1) {
    return base::Error(base::ErrorCode::kInvalid, path + ": one file is expected");
  }
  return std::move(files.front());
}

std::vector<InputFile> ExpandPaths(std::span<const std::string> paths, Diagnostics* diagnostics,
                                   FolderFilter* filter) {
  Expander expander(diagnostics, filter);
  for (const std::string& path : paths) expander.Add(path);
  return expander.Take();
}

}  // namespace portcullis::input
