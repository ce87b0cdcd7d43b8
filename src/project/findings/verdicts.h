#ifndef PORTCULLIS_PROJECT_FINDINGS_VERDICTS_H_
#define PORTCULLIS_PROJECT_FINDINGS_VERDICTS_H_

// What two runs say about the same resources, and where they differ. A verdict is known by policy,
// rule and resource, with the file below the folder that was named, so that the same manifests may
// lie elsewhere. Plain values. One thread.

#include <compare>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"

namespace portcullis::project {

// How bad it is; a policy that says nothing is as good as one that passes.
enum class Weight : std::uint8_t { kFine, kWarning, kFailure, kError };

struct VerdictId {
  std::string file;
  std::string resource;
  std::string policy;
  std::string rule;

  auto operator<=>(const VerdictId&) const = default;
};

struct Verdict {
  Weight weight = Weight::kFine;
  std::string word = "none";  // pass, fail, ...; none: the policy said nothing
  std::string message;
  base::SourceSpan place;
};

struct VerdictChange {
  VerdictId id;
  Verdict before;
  Verdict after;

  bool is_worse() const { return after.weight > before.weight; }
};

class Verdicts {
 public:
  // Of several results of one policy about one resource the worst counts, with all its messages.
  void Add(const VerdictId& id, Verdict verdict);

  // What differs in weight, in the order of files and resources.
  static std::vector<VerdictChange> Compare(const Verdicts& before, const Verdicts& after);

 private:
  std::map<VerdictId, Verdict> verdicts_;
};

// Removes the verdicts that only changed their name, as in a rewritten policy: a resource that is
// not among the `changed` ones has lost verdicts under some names and gained verdicts under others.
void DropRenamedVerdicts(std::vector<VerdictChange>& changes, const std::set<std::string>& changed);

// The file as it lies below the one of `roots` that holds it; its name when it is one of them.
std::string PathBelow(std::string_view file, const std::vector<std::string>& roots);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FINDINGS_VERDICTS_H_
