#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_LOOP_CHANGES_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_LOOP_CHANGES_H_

// These classes accumulate the result of a mutating `foreach`: either the mutated object, or the
// operations of a JSON Patch. Not thread-safe.

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "patch/json_patch.h"
#include "pattern/overlay_sequence.h"
#include "policy/kyverno/classic/loop_memory.h"

namespace portcullis::policy::kyverno::classic {

class LatestObject final : public LoopResult {
 public:
  LatestObject(RuleRun& run, const doc::Value& object, patch::Positions positions)
      : run_(run),
        first_(object),
        positions_(positions),
        merges_(std::in_place, object, run.arena(), positions) {}

  // Merges the patch into the object, and returns what pattern::OverlaySequence::Apply returns.
  std::string_view Merge(const doc::Value& patch) { return merges_->Apply(patch); }
  // Replaces the object with the result of a nested loop.
  void Replace(const doc::Value& object) { merges_.emplace(object, run_.arena(), positions_); }
  const doc::Value& object() { return merges_->object(); }

  std::size_t Size(std::size_t limit) override;
  void MoveTo(base::Arena& arena) override;

 private:
  RuleRun& run_;
  const doc::Value first_;
  const patch::Positions positions_;
  std::optional<pattern::OverlaySequence> merges_;  // always has a value
};

class CollectedOperations final : public LoopResult {
 public:
  void Add(std::span<const patch::Operation> more) {
    operations_.insert(operations_.end(), more.begin(), more.end());
  }
  std::span<const patch::Operation> operations() const { return operations_; }

  std::size_t Size(std::size_t limit) override;
  void MoveTo(base::Arena& arena) override;

 private:
  std::vector<patch::Operation> operations_;
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_LOOP_CHANGES_H_
