#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_LOOP_MEMORY_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_LOOP_MEMORY_H_

// Frees the arena memory that the finished elements of a `foreach` have used, so that a long loop
// keeps only what its result needs. A short loop stays below the threshold, and frees nothing. Not
// thread-safe.

#include <cstddef>

#include "base/arena.h"
#include "policy/kyverno/classic/policy.h"

namespace portcullis::policy::kyverno::classic {

// Holds the result of a loop's finished elements, which must survive when their memory is freed.
// The base class holds nothing.
class LoopResult {
 public:
  virtual ~LoopResult() = default;
  // Returns the bytes needed to copy the result, or `limit` if that is less.
  virtual std::size_t Size(std::size_t /*limit*/) { return 0; }
  // Replaces the result with a copy that lies wholly in `arena`.
  virtual void MoveTo(base::Arena& /*arena*/) {}
};

class LoopMemory {
 public:
  // Call the constructor and the methods only between elements, when no element's variables are
  // set.
  explicit LoopMemory(RuleRun& run);
  // Protects everything allocated so far from being freed.
  void Keep();
  // Frees everything allocated since the last Keep, except for `result`. It does nothing if too
  // little would be gained.
  void FreeAllBut(LoopResult& result);

 private:
  std::size_t CountCached() const;

  RuleRun& run_;
  base::Arena::Mark mark_;
  std::size_t first_byte_ = 0;
  std::size_t cached_ = 0;     // the value of CountCached at `mark_`
  std::size_t threshold_ = 0;  // nothing is freed until this many bytes are used
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_LOOP_MEMORY_H_
