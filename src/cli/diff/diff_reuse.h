#ifndef PORTCULLIS_CLI_DIFF_DIFF_REUSE_H_
#define PORTCULLIS_CLI_DIFF_DIFF_REUSE_H_

// Decides for which inputs `diff --since` can reuse the old side's results
// (docs/internals/shortcuts.md). The input must have the same bytes on both sides. The settings,
// the time, the policies and the objects kept for lookups must be equal too. Not thread-safe.

#include <map>
#include <string>

#include "cli/diff/diff_side.h"

namespace portcullis::cli {

// Returns a map from each input of `after` to the input of `before` whose results it can reuse.
// Both sides must have loaded their policies, and `before` must have evaluated its manifests.
std::map<std::string, std::string> InputsWithSameResults(DiffSide& before, DiffSide& after);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_DIFF_DIFF_REUSE_H_
