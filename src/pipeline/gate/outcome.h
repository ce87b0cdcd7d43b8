#ifndef PORTCULLIS_PIPELINE_GATE_OUTCOME_H_
#define PORTCULLIS_PIPELINE_GATE_OUTCOME_H_

// From what a run came to, to its exit status and the causes of it (docs/cli.md).

#include <cstddef>
#include <string>
#include <vector>

#include "pipeline/inputs/options.h"
#include "report/ending.h"

namespace portcullis::pipeline {

inline constexpr int kExitClean = 0;
inline constexpr int kExitFindings = 1;
inline constexpr int kExitInput = 2;
inline constexpr int kExitNothing = 3;

// What a run came to, as far as its exit status depends on it.
struct RunOutcome {
  std::size_t input_errors = 0;    // problems of inputs and outputs
  std::size_t failures = 0;        // results that are failures or errors, unmet expectations
  bool nothing_evaluated = false;  // see status 3
  std::size_t warnings = 0;        // that count with --strict
  // Results, for Kyverno's --warn-exit-code and --warn-no-pass.
  std::size_t warned = 0;
  std::size_t passed = 0;

  const char* failure = "finding";  // one of them, and several
  const char* several_failures = "findings";
  std::string nothing = "nothing was checked";
  std::string remedy_for_nothing = "--allow-empty accepts that";
  std::vector<std::string> error_examples = {};
  std::vector<std::string> warning_examples = {};
  std::vector<std::string> empty_environments = {};  // in which nothing was evaluated
  std::vector<report::Cause> unchecked = {};         // the classes that fail the run
};

// In the order of their precedence.
std::vector<report::Cause> CausesOf(const RunOutcome& outcome, const Options& options);
int ExitStatus(const RunOutcome& outcome, const Options& options);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_GATE_OUTCOME_H_
