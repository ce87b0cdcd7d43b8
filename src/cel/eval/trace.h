#ifndef PORTCULLIS_CEL_EVAL_TRACE_H_
#define PORTCULLIS_CEL_EVAL_TRACE_H_

// Records the value of each subexpression during one evaluation, for `explain`. It keeps one whole
// iteration of each loop, so that all values inside the loop belong to the same item. Not
// thread-safe.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "cel/plan/plan.h"
#include "doc/value.h"

namespace portcullis::cel {

class Trace {
 public:
  struct Entry {
    ExprId expr;
    doc::Value value;
  };

  // Returns the recorded value of a subexpression. Returns null if it was not evaluated in the kept
  // iteration, or was evaluated only as part of its parent.
  const Entry* Find(ExprId expr) const { return FindFrom(0, expr); }
  // Returns whether a condition was true in all iterations, including those that were not kept.
  // Returns nullopt if it never gave a boolean.
  std::optional<bool> AlwaysHeld(ExprId expr) const;

  // The evaluator calls these methods to record the trace.
  void Record(ExprId expr, const doc::Value& value);
  void BeginLoop(const Plan& plan, const Fold& fold);
  void BeginIteration();
  void EndLoop();

 private:
  // Ranks how well an iteration explains the result of its loop.
  enum class Relevance : std::uint8_t {
    kNone,
    kSelected,  // filter() or exists_one() selected the item
    kFailed,
    kDecided,  // the item ended all() or exists(), which then ignore errors
  };
  struct Loop {
    const Plan* plan;
    const Fold* fold;
    std::size_t kept;     // where the kept iteration starts in `entries_`
    std::size_t current;  // where the current iteration starts, just after the kept one
    Relevance relevance = Relevance::kNone;
  };

  const Entry* FindFrom(std::size_t start, ExprId expr) const;
  Relevance RelevanceOfCurrent(const Loop& loop) const;
  void DropOneIteration();

  std::vector<Entry> entries_;
  std::vector<Loop> loops_;                       // the running loops, innermost last
  std::vector<std::optional<bool>> always_held_;  // indexed by ExprId
};

}  // namespace portcullis::cel

#endif  // PORTCULLIS_CEL_EVAL_TRACE_H_
