#ifndef PORTCULLIS_CEL_EVAL_TRACE_H_
#define PORTCULLIS_CEL_EVAL_TRACE_H_

// Records the value of each part of one evaluated expression, for `explain`. Of a loop it keeps one
// whole iteration, so that all values inside the loop belong to the same item. One thread.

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

  // Null if the part was not evaluated in the kept iteration, or only together with its parent.
  const Entry* Find(ExprId expr) const { return FindFrom(0, expr); }
  // Whether a condition was true in all iterations, kept or not. Nothing if it never gave a
  // boolean.
  std::optional<bool> AlwaysHeld(ExprId expr) const;

  // The evaluator calls these.
  void Record(ExprId expr, const doc::Value& value);
  void BeginLoop(const Plan& plan, const Fold& fold);
  void BeginIteration();
  void EndLoop();

 private:
  // How well an iteration explains the result of its loop.
  enum class Relevance : std::uint8_t {
    kNone,
    kSelected,  // by filter() or exists_one()
    kFailed,
    kDecided,  // it has ended all() or exists(), which then ignore errors
  };
  struct Loop {
    const Plan* plan;
    const Fold* fold;
    std::size_t kept;     // where the kept iteration starts in `entries_`
    std::size_t current;  // where it ends, and the current one starts
    Relevance relevance = Relevance::kNone;
  };

  const Entry* FindFrom(std::size_t start, ExprId expr) const;
  Relevance RelevanceOfCurrent(const Loop& loop) const;
  void DropOneIteration();

  std::vector<Entry> entries_;
  std::vector<Loop> loops_;                       // that are running, the innermost last
  std::vector<std::optional<bool>> always_held_;  // by ExprId
};

}  // namespace portcullis::cel

#endif  // PORTCULLIS_CEL_EVAL_TRACE_H_
