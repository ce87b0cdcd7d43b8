#ifndef PORTCULLIS_CLI_ARGS_REVISION_FLAGS_H_
#define PORTCULLIS_CLI_ARGS_REVISION_FLAGS_H_

// Declares, for each flag of `diff`, where the old side of `diff --since REVISION` gets it from. A
// test fails if a flag is in neither list, or in both.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cli/args/args.h"

namespace portcullis::cli {

// A flag that changes decisions. Unless the command line has it, its value comes from the
// revision's portcullis.yaml. The files that it names always come from the revision.
struct RevisionFlag {
  std::string_view name;
  // The flag's value, if that is a list of paths or a single path.
  std::vector<std::string>* paths = nullptr;
  std::string* path = nullptr;
};

// The results point into `args`.
std::vector<RevisionFlag> FlagsFromRevision(Args& args);

// Returns the flags whose values and files come from this run on both sides.
std::span<const std::string_view> FlagsFromThisRun();

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_ARGS_REVISION_FLAGS_H_
