#ifndef PORTCULLIS_BASELINE_HOLES_H_
#define PORTCULLIS_BASELINE_HOLES_H_

// What a baseline records of an unchecked input, a warning or an invalid input. Each gets a digest
// of whatever nothing has checked, so that its entry accepts no later change of that
// (docs/baselines.md). The source of an identity is still the name of an input, which Excuses
// makes relative to the baseline. One thread.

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

// The class of what has an error before any policy sees it, such as a chart that does not render.
inline constexpr std::string_view kInvalidClass = "invalid";

// What a baseline stores for the code of a problem.
std::string CodeName(base::ErrorCode code);

// Finds the files that an input is built from.
struct InputFiles {
  // The file itself, or all that the directory is built from.
  std::set<std::string> All(const std::string& path) const;
  // The same without the files from which Kustomize generates Secrets.
  std::set<std::string> WithoutSecrets(const std::string& path) const;

  project::Graph& graph;
  const std::string& baseline;  // is left out, because it may lie in a chart
};

// In the order of the texts, which does not depend on where the checkout lies.
std::vector<std::string> TextsOf(const std::set<std::string>& files);
// The digest of HoleReason::unread; empty if there are no texts.
std::string DigestOfUnread(project::Gap gap, const std::vector<std::string>& texts,
                           const DigestRules& rules);
// What an entry holds for the digests of an input's parts, which are joined in `parts`.
std::string StoredDigest(const std::string& parts);

Identity IdentityOfHole(const project::Hole& hole, const InputFiles& files,
                        const DigestRules& rules = kDigestRules);

// Nothing checks what is invalid, so any change to it is new. `object` is null if the error is
// about a whole file or directory.
Identity IdentityOfError(const base::Error& error, const input::Document* object,
                         const InputFiles& files);

// A warning has a line, which an entry must not hold. This finds the object and field there.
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

#endif  // PORTCULLIS_BASELINE_HOLES_H_
