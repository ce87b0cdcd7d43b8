#ifndef PORTCULLIS_CLI_DIFF_DIFF_SETTINGS_H_
#define PORTCULLIS_CLI_DIFF_DIFF_SETTINGS_H_

// Compares the keys of portcullis.yaml that `diff --since` does not take from the revision, such as
// `only`, `baseline` and `strict`. They change no decision, but may change whether `apply` fails.
// Not thread-safe.

#include <string>
#include <vector>

#include "cli/args/args.h"
#include "project/git/checkout.h"

namespace portcullis::cli {

struct UncomparedSettings {
  // The keys whose values differ between the sides, or that name files whose contents differ.
  std::vector<std::string> changed;
  // The current values of the `apply` settings, such as the baseline.
  pipeline::ApplyOptions of_apply;

  // Returns true if the new side has a baseline or allows inline ignores.
  bool has_excuses() const { return !of_apply.baseline.empty() || of_apply.allow_ignores; }
};

// Compares the current settings with those of the revision. `old_file` is the revision's
// portcullis.yaml, or empty if it has none.
UncomparedSettings CompareSettings(const Args& args, const std::string& old_file,
                                   const project::Checkout& revision);

// Returns true if the schemas of the objects can affect the exit status of `diff`.
bool NeedsSchemas(const Args& side);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_DIFF_DIFF_SETTINGS_H_
