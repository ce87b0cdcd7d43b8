#ifndef PORTCULLIS_PIPELINE_GATE_OUTCOME_H_
#define PORTCULLIS_PIPELINE_GATE_OUTCOME_H_

// Derives the exit status of a run, and the causes of that status, from the run's counts
// (docs/cli.md).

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

// The facts about a finished run that decide its exit status.
struct RunOutcome {
  std::size_t input_errors = 0;    // problems of inputs and outputs
  std::size_t failures = 0;        // failed or erroneous results, and unmet expectations
  bool nothing_evaluated = false;  // leads to kExitNothing
  std::size_t warnings = 0;        // warnings that fail the run with --strict
  // The numbers of `warn` and `pass` results, for Kyverno's --warn-exit-code and --warn-no-pass.
  std::size_t warned = 0;
  std::size_t passed = 0;

  const char* failure = "finding";  // what messages call a failure
  const char* several_failures = "findings";
  std::string nothing = "nothing was checked";
  std::string remedy_for_nothing = "--allow-empty accepts that";
  std::vector<std::string> error_examples = {};
  std::vector<std::string> warning_examples = {};
  // The environments in which nothing was evaluated.
  std::vector<std::string> empty_environments = {};
  std::vector<report::Cause> unchecked = {};  // The classes of unchecked input that fail the run.
};

// Returns the reasons why the run fails, in order of precedence. The first reason decides the exit
// status.
std::vector<report::Cause> CausesOf(const RunOutcome& outcome, const Options& options);
int ExitStatus(const RunOutcome& outcome, const Options& options);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_GATE_OUTCOME_H_
