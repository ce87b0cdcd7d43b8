#ifndef PORTCULLIS_BASE_PROCESS_H_
#define PORTCULLIS_BASE_PROCESS_H_

// Runs another program and waits for it. No shell is involved, so arguments need no quoting.
// Thread-safe.

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"

namespace portcullis::base {

struct ProgramOptions {
  std::string input = {};  // standard input, at most 4 KiB
  std::optional<std::chrono::steady_clock::time_point> deadline = {};  // then it is killed
  // Whether the program gets this NAME=VALUE of our own environment. Null: it gets all.
  bool (*inherits)(std::string_view variable) = nullptr;
};

struct ProgramRun {
  std::optional<int> exit_status;  // none if a signal ended the program
  std::string output;
  std::string errors;
};

// `words` begins with the program, which is looked up in PATH. `environment` holds additional
// NAME=VALUE entries. An error means that it did not start; kNotFound, that it does not exist.
Result<ProgramRun> RunProgram(const std::vector<std::string>& words,
                              std::vector<std::string> environment = {},
                              const ProgramOptions& options = {});

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_PROCESS_H_
