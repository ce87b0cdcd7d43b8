#ifndef PORTCULLIS_BASELINE_COVERAGE_H_
#define PORTCULLIS_BASELINE_COVERAGE_H_

// An interface that tells how much of the repository a run has looked at. When an entry of a
// baseline (the committed file of accepted findings) matches no finding, the problem may be fixed.
// But the object may also have moved to another file, or its file may not have been passed to this
// run. The baseline code asks these questions to tell the cases apart.

#include "baseline/entry.h"

namespace portcullis::baseline {

class Coverage {
 public:
  virtual ~Coverage() = default;

  // Returns true if the file or directory named in the entry certainly no longer defines the
  // entry's object.
  virtual bool IsGone(const Identity& entry) = 0;
  // Returns true if the run would have found the entry's problem, had it still existed. It is
  // called only after the run has reported all its problems.
  virtual bool Covers(const Identity& entry) = 0;
  // Returns true if a manifest that was not passed to this run may define the entry's object.
  virtual bool IsDefinedOutsideInputs(const Identity& entry) = 0;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_COVERAGE_H_
