#ifndef PORTCULLIS_PROJECT_FINDINGS_VIOLATIONS_H_
#define PORTCULLIS_PROJECT_FINDINGS_VIOLATIONS_H_

// Finds the further violations behind one failed policy rule. A rule reports only its first
// violation, even if two containers are privileged, so suppressing that one would hide the other.
// The search serves --all-violations, inline ignores, and format 2 of the baseline (the committed
// file of accepted findings).
//
// The search repairs the reported field in a copy of the object and evaluates the rule again, so it
// works for every policy language. If the rule reports a map, a list or no field, the search
// removes parts of the object to find the cause. It may miss violations.
//
// Baselines store the resulting paths and digests, so they must never change. Not thread-safe.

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

// Returns true if `path` is the field `parent` or lies inside it, or if `parent` is empty.
bool IsFieldAtOrBelow(std::string_view path, std::string_view parent);

// The outcome of evaluating one rule on one object.
struct CheckResult {
  enum class State : std::uint8_t { kPass, kSkip, kFail, kError };
  State state = State::kPass;
  std::string path;  // the field that the rule reports, or empty if it names none

  bool is_finding() const { return state == State::kFail || state == State::kError; }
  bool operator==(const CheckResult&) const = default;
};

struct Violation {
  // The path of the field in the original object.
  std::string path;
  // If the search could not isolate the cause, this is a digest of the fields that may be involved.
  // Any change to them then counts as a new violation.
  std::string digest;
  // True if summaries do not count this violation. They count only a rule's first violation, and
  // the first in each further list item, such as another container.
  bool is_detail = false;
  // A partly repaired copy of the object, for which the rule reports this violation.
  doc::Value object;
};

// A reported field that the search could not repair, such as one that must match a regular
// expression. The rule stops there, so other fields may violate it unseen.
struct Obstacle {
  // The path of the field in the original object.
  std::string path;
  // True if the search went on without the list item around the field, and so has seen the other
  // items.
  bool has_seen_other_items = false;
};

class ViolationSearch {
 public:
  using Check = std::function<CheckResult(const doc::Value&)>;

  // `check` evaluates the rule on a copy of `object`, and `terms` holds the rule's field names and
  // constants. `object` and `terms` must outlive the search.
  ViolationSearch(const doc::Value& object, const RuleTerms& terms, Check check)
      : object_(object), rest_(object), terms_(terms), check_(std::move(check)) {}

  // Returns the violations. `first` is the rule's result for the unchanged object, and becomes the
  // first violation.
  const std::vector<Violation>& Run(CheckResult first);
  // Call it after Run. It may evaluate the rule again.
  std::vector<Obstacle> Obstacles() const;

 private:
  CheckResult Evaluate(const doc::Value& object);
  void AddReported(const std::string& path);
  void AddDetail(doc::PathView path, std::string digest);
  void AddDependentItems(const doc::Path& path);
  std::optional<CheckResult> Repair(const doc::Path& path, bool& was_skipped);
  // Finds the children of a map or list that cause the failure. `at` is the node's path in
  // `object`, and `shown` is the path that it had before other list items were removed.
  void Narrow(const doc::Value& object, const doc::Path& at, const doc::Path& shown);
  void NarrowScalar(const doc::Value& object, const doc::Path& at, const doc::Path& shown);
  doc::Value Subset(const doc::Value& node, const std::vector<bool>& keep);
  std::string Digest(const doc::Value& node) const;

  doc::Value object_;
  // The object with the repairs and removals made so far.
  Remainder rest_;
  const RuleTerms& terms_;
  Check check_;
  base::Arena arena_;
  CheckResult current_;
  std::size_t evaluations_ = 0;
  std::set<std::string> reported_;
  std::vector<std::string> items_;  // the paths of the list items that have a counted violation
  bool only_details_ = false;
  // If false, removing a field counts as its repair only if the rule then passes.
  bool trusts_removals_ = true;
  std::vector<Violation> violations_;
  std::vector<Obstacle> obstacles_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FINDINGS_VIOLATIONS_H_
