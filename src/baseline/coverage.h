#ifndef PORTCULLIS_BASELINE_COVERAGE_H_
#define PORTCULLIS_BASELINE_COVERAGE_H_

// Tells a Comparison which baseline entries the run has covered. An entry without a finding may be
// fixed, but its file may also have moved, or may not be among the inputs of this run.

#include "baseline/entry.h"

namespace portcullis::baseline {

class Coverage {
 public:
  virtual ~Coverage() = default;

  // Whether the entry's source certainly no longer defines its object.
  virtual bool IsGone(const Identity& entry) = 0;
  // Whether the run would have observed the entry, if it still occurred. This is asked only after
  // the last observation.
  virtual bool Covers(const Identity& entry) = 0;
  // Whether a manifest outside the run's inputs may define the entry's object.
  virtual bool IsDefinedOutsideInputs(const Identity& entry) = 0;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_COVERAGE_H_
