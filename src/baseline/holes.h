#ifndef PORTCULLIS_BASELINE_HOLES_H_
#define PORTCULLIS_BASELINE_HOLES_H_

// What a baseline records of an unchecked input, a warning or an invalid input. Each gets a digest
// of whatever nothing has checked, so that its entry accepts no later change of that
// (docs/baselines.md). The source of an observation is still the name of an input, which Excuses
// makes relative to the baseline. One thread.

#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "baseline/comparison.h"
#include "input/document.h"
#include "project/files/input_record.h"
#include "project/graph/graph.h"

namespace portcullis::baseline {

// The class of what has an error before any policy sees it, such as a chart that does not render.
inline constexpr std::string_view kInvalidClass = "invalid";

// What a baseline stores for the code of a problem.
std::string CodeName(base::ErrorCode code);

Observation ObserveHole(const project::Hole& hole);

// Nothing checks what is invalid, so any change to it is new. `object` is null if the error is
// about a whole file or directory. `baseline` is the path of the baseline, which may lie in a
// chart.
Observation ObserveError(const base::Error& error, const input::Document* object,
                         project::Graph& graph, const std::string& baseline);

// A warning has a line, which an entry must not hold. This finds the object and field there.
class WarningObserver {
 public:
  // `object` is the one that is being checked, or null.
  Observation Observe(const base::Error& warning, const input::Document* object);

 private:
  const input::Document* ObjectAt(const base::SourceSpan& place);

  std::string parsed_;  // the last file that ObjectAt has read
  base::Arena arena_;
  std::vector<input::Document> objects_;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_HOLES_H_
