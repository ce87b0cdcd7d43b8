#ifndef PORTCULLIS_PROJECT_FINDINGS_VIOLATIONS_H_
#define PORTCULLIS_PROJECT_FINDINGS_VIOLATIONS_H_

// Finds the violations behind one failed check, for --all-violations, inline ignores and baselines
// of version 2. A rule reports only the first, so an excuse for that one would otherwise hide the
// rest. The list may be incomplete; baseline/violation_list.h gives one only if it is complete.
//
// The search treats the rule as a black box, and so works for every policy family. It repairs the
// reported field and evaluates again. If the rule reports a map, a list or no field at all, it
// narrows the failure down by leaving parts out. Where neither works, it falls back to a digest of
// the fields that the rule mentions, so that any change to them counts as new.
//
// Paths and digests are stored in baselines of version 2, and must stay stable. One thread.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "doc/path.h"
#include "project/findings/remainder.h"
#include "project/findings/rule_terms.h"

namespace portcullis::project {

// Whether `path` is the field `parent` or lies inside it. Always true for an empty `parent`.
bool IsFieldAtOrBelow(std::string_view path, std::string_view parent);

struct CheckResult {
  enum class State : std::uint8_t { kPass, kSkip, kFail, kError };
  State state = State::kPass;
  std::string path;  // the reported field; may be empty

  bool is_finding() const { return state == State::kFail || state == State::kError; }
  bool operator==(const CheckResult&) const = default;
};

struct Violation {
  std::string path;  // in the original object
  std::string digest;
  // False for the first violation of a check and the first in each further list item. These are
  // the findings that summaries count and that version 1 baselines hold.
  bool is_detail = false;
  doc::Value object;  // a form of the object for which the rule reports this violation
};

class ViolationSearch {
 public:
  using Check = std::function<CheckResult(const doc::Value&)>;

  // `object` and `terms` are borrowed.
  ViolationSearch(const doc::Value& object, const RuleTerms& terms, Check check)
      : rest_(object), terms_(terms), check_(std::move(check)) {}

  // `first` is the result for the whole object, and becomes the first violation.
  const std::vector<Violation>& Run(CheckResult first);

 private:
  CheckResult Evaluate(const doc::Value& object);
  void AddReported(const std::string& path);
  void AddDetail(doc::PathView path, std::string digest);
  void AddDependentItems(const doc::Path& path);
  std::optional<CheckResult> Repair(const doc::Path& path, bool& was_skipped);
  // `at` leads to the node in `object`, `shown` to the same node before siblings were left out.
  void Narrow(const doc::Value& object, const doc::Path& at, const doc::Path& shown);
  void NarrowScalar(const doc::Value& object, const doc::Path& at, const doc::Path& shown);
  doc::Value Subset(const doc::Value& node, const std::vector<bool>& keep);
  std::string Digest(const doc::Value& node) const;

  Remainder rest_;
  const RuleTerms& terms_;
  Check check_;
  base::Arena arena_;
  CheckResult current_;
  std::size_t evaluations_ = 0;
  std::set<std::string> reported_;
  std::vector<std::string> items_;  // list items that have a finding
  bool only_details_ = false;
  std::vector<Violation> violations_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FINDINGS_VIOLATIONS_H_
