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
  // True if the new side has a baseline or allows inline ignores.
  bool has_excuses = false;
  // Today's values of the keys that decide whether an unchecked input fails the run.
  bool strict = false;
  std::string baseline;
  std::vector<std::string> accept;
};

// `old_file` is the configuration of the revision, or empty if it has none.
UncomparedSettings CompareSettings(const Args& args, const std::string& old_file,
                                   const project::Checkout& revision);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_DIFF_SETTINGS_H_
