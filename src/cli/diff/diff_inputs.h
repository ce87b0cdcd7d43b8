#ifndef PORTCULLIS_CLI_DIFF_DIFF_INPUTS_H_
#define PORTCULLIS_CLI_DIFF_DIFF_INPUTS_H_

// Works out the options of the two sides of `diff`, and checks out the Git revisions that they read
// (docs/diff.md). Not thread-safe.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/error.h"
#include "cli/args/args.h"
#include "cli/diff/diff_settings.h"
#include "project/git/checkout.h"
#include "project/git/revisions.h"

namespace portcullis::cli {

class DiffInputs {
 public:
  // Returns false after printing an error.
  bool Open(const Args& args);

  // These return the options of the old and the new side. With --since, a side has one set of
  // options for each environment in its portcullis.yaml, and otherwise a single set. The paths in
  // the options are valid as long as this object lives.
  const std::vector<Args>& before() const { return before_; }
  const std::vector<Args>& after() const { return after_; }

  // Replaces the paths of checkouts in a message with names such as `main:deploy/web.yaml`.
  std::string Shown(std::string text) const;
  // Returns a name for a manifest's file that is the same on both sides. `side` is the element of
  // before() or after() that has read the file.
  std::string CommonName(const Args& side, const std::string& file) const;
  // Works like CommonName, for a file among the policies or exceptions.
  std::string CommonPolicyName(const Args& side, const std::string& file) const;
  // Returns a warning for each part of the repository that the old side lacks.
  base::ErrorList MissingParts() const;
  const UncomparedSettings& settings() const { return settings_; }
  // Returns the files that have changed since the revision of --since, or null without that flag.
  const project::ChangedFiles* changed() const { return changed_ ? &*changed_ : nullptr; }

 private:
  base::Result<const project::Checkout*> CheckoutOf(const std::string& revision);
  bool ReadEnvironments(const Args& args);
  base::Result<void> LocateFiles(const Args& args);
  // Replaces each `REVISION:PATH` with a path in a checkout.
  base::Result<void> ResolveRevisionPaths(std::vector<std::string>& paths);
  // For --since: points the old side's paths into the checkout, and removes those paths from either
  // side for which only the other side has files.
  base::Result<void> SelectFiles(Args& side, bool is_old) const;
  base::Result<void> RefuseSharedPipes() const;

  std::map<std::string, project::Checkout> checkouts_;
  const project::Checkout* since_ = nullptr;
  std::optional<project::ChangedFiles> changed_;
  std::vector<Args> before_;
  std::vector<Args> after_;
  UncomparedSettings settings_;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_DIFF_DIFF_INPUTS_H_
