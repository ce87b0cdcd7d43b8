#ifndef PORTCULLIS_CLI_COMMANDS_DIFF_REUSE_H_
#define PORTCULLIS_CLI_COMMANDS_DIFF_REUSE_H_

// Decides which inputs `diff --since` evaluates only once (docs/internals/shortcuts.md). That needs
// the same settings, time, policies and kept objects on both sides, and the same bytes in the
// input. One thread.

#include <map>
#include <string>

#include "cli/commands/diff_side.h"

namespace portcullis::cli {

// Returns the inputs of `after` whose results are those of an input of `before`, each with the name
// of that input. Both sides have loaded, and `before` has evaluated its manifests.
std::map<std::string, std::string> InputsWithSameResults(DiffSide& before, DiffSide& after);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_DIFF_REUSE_H_
