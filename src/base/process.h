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
  // The program is killed if it is still running at this time.
  std::optional<std::chrono::steady_clock::time_point> deadline = {};
  // Returns true if the program inherits the given NAME=VALUE entry of this process's environment.
  // If the pointer is null, the program inherits all variables.
  bool (*inherits)(std::string_view variable) = nullptr;
};

struct ProgramRun {
  std::optional<int> exit_status;  // empty if a signal ended the program
  std::string output;
  std::string errors;
};

// Runs a program and waits for it. `words` begins with the program's name, which is looked up in
// PATH. `environment` holds additional NAME=VALUE entries. Returns an error if the program did not
// start, with the code kNotFound if it does not exist. It is also an error if the program's output
// or status cannot be read, which happens if this process ignores SIGCHLD.
Result<ProgramRun> RunProgram(const std::vector<std::string>& words,
                              std::vector<std::string> environment = {},
                              const ProgramOptions& options = {});

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_PROCESS_H_
