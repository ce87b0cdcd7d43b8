#ifndef PORTCULLIS_REPORT_ENDING_H_
#define PORTCULLIS_REPORT_ENDING_H_

// How a run ended and why. The exit status, the last lines and every format come from this one
// value (docs/output.md). Plain values; all texts are masked and printable.

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::report {

// One reason why a run does not exit 0.
struct Cause {
  int status = 0;
  std::string name;  // for programs: `errors`, `findings`, a class of unchecked input, ...
  std::size_t count = 0;
  std::string text;                        // "2 warnings, with --strict"
  std::vector<std::string> examples = {};  // each with its place; there may be more
};

struct Ending {
  std::vector<Cause> causes;  // the first decides the exit status
  std::string hint;           // how to go on
  std::size_t errors = 0;     // of inputs and outputs
  std::size_t checked_objects = 0;
  std::size_t unchecked_objects = 0;  // read, but not checked in full
  std::size_t unchecked_inputs = 0;   // templates, releases and the like, of unknown content
  // The Pods and controllers of Pods among the checked objects that a policy has evaluated.
  std::size_t checked_workloads = 0;

  int status() const { return causes.empty() ? 0 : causes.front().status; }
  // Whether the results alone do not show the exit status.
  bool has_other_causes() const;
  bool has_unchecked() const { return unchecked_objects + unchecked_inputs != 0; }
  // {"exitStatus": 3, "errors": 0, ...} without the causes.
  std::vector<std::pair<std::string_view, std::size_t>> Counts() const;
};

// "3 workloads among 12 objects checked, 2 unchecked; 1 input unchecked".
std::string CoverageText(const Ending& ending);
// "exit status 3: 1 warning, with --strict; ..." in one line.
std::string Headline(const Ending& ending);
// The causes with their examples, and the hint. Empty for exit status 0.
std::string ClosingLines(const Ending& ending);
// The same lines or "exit status 0", and then the coverage.
std::string EndingText(const Ending& ending);
// Borrows from `ending`.
doc::Value EndingDocument(base::Arena& arena, const Ending& ending);

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_ENDING_H_
