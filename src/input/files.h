#ifndef PORTCULLIS_INPUT_FILES_H_
#define PORTCULLIS_INPUT_FILES_H_

// Turns the paths of a command line into files: files as given, folders searched to the bottom for
// .yaml, .yml and .json in any letter case (hidden entries skipped, sorted by name), globs with
// `*`, `?`, `[...]` and
// `**`, and `-` for standard input, which is spooled so that it can be read twice. The C library
// matches the names of a folder (fnmatch); its glob() is not used, for it knows no `**`.
// Every path that leads to nothing is an error with the nearest existing name: never silence.

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <utility>
#include "input/document.h"

namespace portcullis::input {

// An open spool of standard input, or nothing.
class Spool {
 public:
  explicit Spool(int fd) : fd_(fd) {}
  ~Spool();
  Spool(const Spool&) = delete;
  Spool& operator=(const Spool&) = delete;
  int fd() const { return fd_; }

 private:
  int fd_;
};

struct InputFile {
  std::string path;  // as shown to the user; `-` for standard input
  std::uint64_t size = 0;
  std::shared_ptr<const Spool> spool = nullptr;  // set for standard input and other pipes
  bool from_folder = false;                      // found by searching, not named by the user
  // A text in memory instead of a file: it outlives everything that is read from it.
  std::optional<std::string_view> text = std::nullopt;
  bool kustomized = false;                  // listed by a kustomization (normalize.h)
  std::string_view release_namespace = {};  // of Helm output; lives as long as `text`
  // The apiVersion and kind of its objects; null if they are not known.
  using Types = std::vector<std::pair<std::string, std::string>>;
  std::shared_ptr<const Types> types = nullptr;
  bool may_repeat_keys = false;  // in an object, a repeated key is only a warning
};

// A text in memory as an input; `name` stands for the file in messages.
inline InputFile TextInput(std::string name, std::string_view text) {
  return {std::move(name), text.size(), nullptr, false, text};
}

// Whether a folder that is searched has the file read: .yaml, .yml and .json in any letter case.
bool HasManifestExtension(std::string_view path);

// Decides what a search of folders passes over. What is named by itself is never asked about.
class FolderFilter {
 public:
  virtual ~FolderFilter() = default;
  // `path` is an entry of a folder that is searched; of a folder that is left out nothing is read.
  virtual bool LeavesOut(const std::string& path, bool is_folder) = 0;
};

// The one file that a path names; more or none is an error.
base::Result<InputFile> FindFile(const std::string& path);

// The files in the order of the arguments, each once. Problems are appended to `diagnostics`.
// `filter` may be null.
std::vector<InputFile> ExpandPaths(std::span<const std::string> paths, Diagnostics* diagnostics,
                                   FolderFilter* filter = nullptr);

// The encoding that the first bytes of a file announce.
enum class Encoding : std::uint8_t { kUtf8, kUtf8WithMark, kUtf16 };

// The whole text of one file, decoded as a DocumentStream would (document_stream.h). `encoding`,
// if it is given, receives the encoding of the file.
base::Result<std::string> ReadWhole(const InputFile& file, Encoding* encoding = nullptr);

// Works like ReadWhole, but stops after about a megabyte. Returns an empty string unless `path` is
// a regular file that can be read.
std::string ReadStart(const std::string& path);

}  // namespace portcullis::input

#endif  // PORTCULLIS_INPUT_FILES_H_
