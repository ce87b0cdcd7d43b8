#ifndef PORTCULLIS_PIPELINE_CHANGES_MUTATION_CHECK_H_
#define PORTCULLIS_PIPELINE_CHANGES_MUTATION_CHECK_H_

// Finds the rule that produced an object that no API server would store. Kyverno's policy types do
// not check this, and leave it to the API server to reject the request. It is not thread-safe.

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "engine/manifest.h"
#include "pipeline/session/generated_limits.h"
#include "world/object_checks.h"

namespace portcullis::pipeline {

class MutationCheck {
 public:
  // `answer` and `types` must outlive this object.
  MutationCheck(const doc::Value& written, const engine::Answer& answer,
                const schema::TypeTable& types)
      : last_(written), answer_(answer), types_(types) {}

  // Returns why the API server would reject an object that the row's rule changed or produced.
  // Returns an empty string if the rule caused no new problem. Pass the rows in the order of the
  // changes.
  std::string RefusalOf(const policy::ResultRow& row) {
    if (row.outcome != policy::Outcome::kPass) return {};
    // A rule with many targets has a row for each, and its objects are checked once.
    const bool is_first =
        !answer_.produced.empty() && rules_.emplace(row.policy, row.rule, row.policy_path).second;
    for (const policy::ProducedObject& produced :
         answer_.produced.first(is_first ? answer_.produced.size() : 0)) {
      if (produced.policy != row.policy || produced.rule != row.rule ||
          produced.kind == policy::ProducedObject::Kind::kDeleted) {
        continue;
      }
      world::ChangedObjectCheck made = world::CheckChangedObject(produced.object, types_);
      dropped_.insert(dropped_.end(), made.dropped.begin(), made.dropped.end());
      if (made.refusal.empty()) made.refusal = RefusalOfGeneratedLimit(produced);
      if (!made.refusal.empty()) return made.refusal;
    }
    if (row.object.is_null() || row.object.bits() == last_.bits()) return {};
    if (!checked_) known_ = world::CheckChangedObject(last_, types_);
    checked_ = true;
    world::ChangedObjectCheck now = world::CheckChangedObject(row.object, types_);
    last_ = row.object;
    for (const std::string& text : now.dropped) {
      if (!std::ranges::contains(known_.dropped, text)) dropped_.push_back(text);
    }
    std::string refusal = now.refusal == known_.refusal ? std::string() : now.refusal;
    known_ = std::move(now);
    return refusal;
  }

  // Returns and forgets the fields that the last rule added although the object's kind does not
  // have them.
  std::vector<std::string> TakeDropped() { return std::exchange(dropped_, {}); }

 private:
  doc::Value last_;
  const engine::Answer& answer_;
  const schema::TypeTable& types_;
  bool checked_ = false;
  std::set<std::tuple<const policy::PolicyInfo*, std::string_view, std::string_view>> rules_;
  world::ChangedObjectCheck known_;
  std::vector<std::string> dropped_;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CHANGES_MUTATION_CHECK_H_
