#ifndef PORTCULLIS_BASELINE_INPUT_IDENTITIES_H_
#define PORTCULLIS_BASELINE_INPUT_IDENTITIES_H_

// Computes the baseline identity of an unchecked input, a warning or an invalid input. The identity
// includes a digest of the unchecked content, such as the values of a chart that was not rendered.
// So the entry stops matching when that content changes (docs/baselines.md).
//
// Identity::source is the input's name as given; Excuses makes it relative to the baseline file.
// One thread.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "baseline/digests.h"
#include "baseline/entry.h"
#include "input/document.h"
#include "project/files/input_record.h"
#include "project/graph/graph.h"

namespace portcullis::baseline {

// Identity::check for an input that fails before any policy sees it, such as a chart that does not
// render.
inline constexpr std::string_view kInvalidClass = "invalid";

// What a baseline stores for the code of a problem.
std::string CodeName(base::ErrorCode code);

// Finds the files that an input is built from.
struct InputFiles {
  // For a file, that file. For a chart or kustomization, all files that its build reads.
  std::set<std::string> All(const std::string& path) const;
  // Like All, but without the files from which Kustomize generates Secrets.
  std::set<std::string> WithoutSecrets(const std::string& path) const;

  project::Graph& graph;
  const std::string& baseline;  // is left out, because it may lie in a chart
};

// Returns the contents of the files, sorted by content so that their paths do not matter.
std::vector<std::string> TextsOf(const std::set<std::string>& files);
// The digest of UncheckedReason::unread; empty if there are no texts.
std::string DigestOfUnread(project::Gap gap, const std::vector<std::string>& texts,
                           const DigestRules& rules);
// Combines the concatenated digests of an input's parts into the one that its entry stores.
std::string StoredDigest(const std::string& parts);

Identity IdentityOfUnchecked(const project::UncheckedInput& unchecked, const InputFiles& files,
                             const DigestRules& rules = kDigestRules);

// The identity of an invalid input. No policy has checked it, so any edit changes the identity.
// `object` is null if the error is about a whole file or directory.
Identity IdentityOfError(const base::Error& error, const input::Document* object,
                         const InputFiles& files);

// Finds the object and field at a warning's line. An entry stores those instead of the line number,
// which unrelated edits would change.
class WarningObserver {
 public:
  // `object` is the one that is being checked, or null.
  Identity IdentityOf(const base::Error& warning, const input::Document* object);

 private:
  const input::Document* ObjectAt(const base::SourceSpan& place);

  std::string parsed_;  // the last file that ObjectAt has read
  base::Arena arena_;
  std::vector<input::Document> objects_;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_INPUT_IDENTITIES_H_
