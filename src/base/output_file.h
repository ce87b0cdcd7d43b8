#ifndef PORTCULLIS_BASE_OUTPUT_FILE_H_
#define PORTCULLIS_BASE_OUTPUT_FILE_H_

// A file that a command writes. What is there stays until all of the new one could be written: that
// is written beside it, and then takes its place, with its owner and permissions. Pipes and devices
// are written to directly. One thread.
//
//   OutputFile file("results.sarif");
//   auto opened = file.Open();
//   if (opened.ok()) Write(file.stream());
//   auto done = file.Commit();

#include <cstdio>
#include <string>
#include <string_view>
#include <utility>

#include "base/error.h"

namespace portcullis::base {

// An error about a path; `code` is that of errno, if there is one.
Error OutputError(const std::string& path, std::string message, int code = 0);

// Where a path leads: a link stays, and the file that it names is written, also when that file does
// not exist yet.
Result<std::string> ResolveLinks(const std::string& path);
std::string FolderOf(const std::string& path);

// Opens what will take the place of `target`, which is no link. The name of the file beside it goes
// to `temporary`, which stays empty for pipes and devices.
Result<std::FILE*> OpenBeside(const std::string& target, std::string* temporary);

class OutputFile {
 public:
  explicit OutputFile(std::string path) : path_(std::move(path)) {}
  // Without Commit nothing is left behind.
  ~OutputFile();
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;

  Result<void> Open();
  // After Open, until Commit.
  std::FILE* stream() const { return stream_; }
  const std::string& path() const { return path_; }
  Result<void> Commit();

 private:
  std::string path_;
  std::string target_;
  std::string temporary_;
  std::FILE* stream_ = nullptr;
};

// All of it, where the text is known already.
Result<void> WriteWhole(const std::string& path, std::string_view text);

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_OUTPUT_FILE_H_
