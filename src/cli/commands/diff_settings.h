#ifndef PORTCULLIS_CLI_COMMANDS_DIFF_SETTINGS_H_
#define PORTCULLIS_CLI_COMMANDS_DIFF_SETTINGS_H_

// Compares the keys of portcullis.yaml that `diff --since` does not take from the revision, such as
// `only`, `baseline` and `strict`. They change no decision, but may change whether `apply` fails.
// Not thread-safe.

#include <string>
#include <vector>

#include "cli/args/args.h"
#include "project/git/checkout.h"

namespace portcullis::cli {

struct UncomparedSettings {
  // The keys whose values differ, or whose files do.
  std::vector<std::string> changed;
  // Today's values of those keys, such as the baseline.
  pipeline::ApplyOptions of_apply;

  // Returns true if the new side has a baseline or allows inline ignores.
  bool has_excuses() const { return !of_apply.baseline.empty() || of_apply.allow_ignores; }
};

// `old_file` is the configuration of the revision, or empty if it has none.
UncomparedSettings CompareSettings(const Args& args, const std::string& old_file,
                                   const project::Checkout& revision);

// Returns true if it can change the exit status of `diff` which schema an object has.
bool NeedsSchemas(const Args& side);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_DIFF_SETTINGS_H_
