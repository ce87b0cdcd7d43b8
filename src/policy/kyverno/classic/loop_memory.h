#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_LOOP_MEMORY_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_LOOP_MEMORY_H_

// Gives back the arena memory that the finished elements of a `foreach` have left behind, so that
// a long loop keeps only what its result needs. A short loop never reaches the size at which that
// begins. One thread.

#include <cstddef>

#include "base/arena.h"
#include "policy/kyverno/classic/policy.h"

namespace portcullis::policy::kyverno::classic {

// All that a loop still needs of its finished elements. This class itself needs nothing.
class LoopResult {
 public:
  virtual ~LoopResult() = default;
  // The memory for a copy of the result, or `limit` if that is less.
  virtual std::size_t Size(std::size_t /*limit*/) { return 0; }
  // Replaces the result with a copy that lies wholly in `arena`.
  virtual void MoveTo(base::Arena& /*arena*/) {}
};

class LoopMemory {
 public:
  // Call all of these between the elements, when no element's variables are set.
  explicit LoopMemory(RuleRun& run);
  // What has been allocated so far stays.
  void Keep();
  // Frees all that has been allocated since Keep, apart from `result`, if that is worth it.
  void FreeAllBut(LoopResult& result);

 private:
  std::size_t CountCached() const;

  RuleRun& run_;
  base::Arena::Mark mark_;
  std::size_t first_byte_ = 0;
  std::size_t cached_ = 0;     // CountCached at the mark
  std::size_t threshold_ = 0;  // fewer bytes are left where they are
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_LOOP_MEMORY_H_
