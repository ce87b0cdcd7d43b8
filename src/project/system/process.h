#ifndef PORTCULLIS_PROJECT_SYSTEM_PROCESS_H_
#define PORTCULLIS_PROJECT_SYSTEM_PROCESS_H_

// Runs the tools of a repository: git, helm, kubectl. No shell is involved, so that names of files
// need no quoting. Thread-safe.

#include <string>
#include <vector>

#include "base/error.h"
#include "base/process.h"
#include "project/system/paths.h"

namespace portcullis::project {

// What git, Helm, kubectl or Kustomize prints on standard output. An error holds the last line that
// it wrote to standard error, or says that there is no such program (kNotFound). Only kRefused
// means that the input is at fault. The arguments are those of base::RunProgram. Of their own
// variables the tools inherit only those for logins, proxies and downloads, and they see no
// kubeconfig (docs/reference/checking-files/repositories.md).
base::Result<std::string> RunTool(const std::vector<std::string>& words,
                                  std::vector<std::string> environment = {},
                                  base::ProgramOptions options = {});

// Asks git about the repository at this root, whatever the user's own ignore file says.
base::Result<std::string> RunGit(const std::string& repository, std::vector<std::string> words,
                                 std::vector<std::string> environment = {});

// The absolute paths that such a command lists with `-z`.
base::Result<PathSet> PathsFromGit(const std::string& repository, std::vector<std::string> words);

std::string EnvironmentValue(const char* name);  // empty if it is not set

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_SYSTEM_PROCESS_H_
