#include "pipeline/gate/outcome.h"

#include "base/count_text.h"
#include "base/join.h"
#include "report/findings.h"

namespace portcullis::pipeline {

std::vector<report::Cause> CausesOf(const RunOutcome& outcome, const Options& options) {
  std::vector<report::Cause> causes;
  if (const std::size_t count = outcome.input_errors; count != 0) {
    causes.push_back({kExitInput, "errors", count,
                      base::CountText(count, "input error", "input errors"),
                      outcome.error_examples});
  }
  if (const std::size_t count = outcome.failures; count != 0)
    causes.push_back({kExitFindings, "findings", count,
                      base::CountText(count, outcome.failure, outcome.several_failures)});
  // If an input error occurred, the fact that nothing was evaluated is not reported as a separate
  // cause.
  if (outcome.nothing_evaluated && !options.allow_empty && outcome.input_errors == 0) {
    const std::string where = base::Join(outcome.empty_environments);
    causes.push_back({kExitNothing, "nothing-checked", 1,
                      outcome.nothing + (where.empty() ? "" : " in " + where) + " (" +
                          outcome.remedy_for_nothing + ")"});
  }
  if (const std::size_t count = outcome.warnings; count != 0 && options.strict) {
    causes.push_back({kExitNothing, "warnings", count,
                      "--strict fails on " + base::CountText(count, "warning", "warnings"),
                      outcome.warning_examples});
  }
  causes.insert(causes.end(), outcome.unchecked.begin(), outcome.unchecked.end());
  const int status = options.apply.warn_exit_code;
  if (const std::size_t count = outcome.warned; count != 0 && status != 0) {
    causes.push_back({status, "warn-results", count,
                      base::CountText(count, "result is a warning", "results are warnings") +
                          ", with --warn-exit-code or --warnings-as-errors"});
  } else if (outcome.passed == 0 && options.apply.warn_no_pass && status != 0) {
    causes.push_back({status, "no-pass", 1, "nothing passed, with --warn-no-pass"});
  }
  return causes;
}

int ExitStatus(const RunOutcome& outcome, const Options& options) {
  const std::vector<report::Cause> causes = CausesOf(outcome, options);
  return causes.empty() ? kExitClean : causes.front().status;
}

}  // namespace portcullis::pipeline
