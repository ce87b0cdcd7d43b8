#ifndef PORTCULLIS_REPORT_ENDING_H_
#define PORTCULLIS_REPORT_ENDING_H_

// Describes how a run ended and why. The exit status, the closing lines and every output format are
// derived from one Ending (docs/output.md). All its texts are printable, and have their secrets
// masked.

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::report {

// One reason why a run exits with a non-zero status.
struct Cause {
  int status = 0;
  // A machine-readable name, such as `errors`, `findings` or a class of unchecked input.
  std::string name;
  std::size_t count = 0;
  std::string text;                        // such as "2 warnings, with --strict"
  std::vector<std::string> examples = {};  // some of the occurrences, each with its location
};

struct Ending {
  std::vector<Cause> causes;  // the first decides the exit status
  std::string hint;           // advice on what the user can do next
  std::size_t errors = 0;     // the number of input and output errors
  std::size_t checked_objects = 0;
  std::size_t unchecked_objects = 0;  // objects that were read, but not checked in full
  // Inputs whose content is unknown, such as templates and Helm releases.
  std::size_t unchecked_inputs = 0;
  // The number of checked Pods and Pod controllers that a policy has evaluated.
  std::size_t checked_workloads = 0;

  int status() const { return causes.empty() ? 0 : causes.front().status; }
  // Returns true if the exit status has a cause other than policy findings.
  bool has_other_causes() const;
  bool has_unchecked() const { return unchecked_objects + unchecked_inputs != 0; }
  // Returns the exit status and the counters with their JSON names, such as "exitStatus" and
  // "errors".
  std::vector<std::pair<std::string_view, std::size_t>> Counts() const;
};

// Returns a text such as "3 workloads among 12 objects checked, 2 unchecked; 1 input unchecked".
std::string CoverageText(const Ending& ending);
// Returns the exit status and all its causes in one line, such as "exit status 3: 1 warning, with
// --strict".
std::string Headline(const Ending& ending);
// Returns lines that list the causes with their examples, followed by the hint. The result is empty
// for exit status 0.
std::string ClosingLines(const Ending& ending);
// Returns ClosingLines, or "exit status 0" if there is no cause, followed by CoverageText.
std::string EndingText(const Ending& ending);
// Returns the ending as a document for JSON output. It borrows strings from `ending`.
doc::Value EndingDocument(base::Arena& arena, const Ending& ending);

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_ENDING_H_
