#include "cli/run/outcome.h"

#include <cstdio>

#include "base/count_text.h"
#include "base/join.h"
#include "report/findings.h"

namespace portcullis::cli {

std::vector<report::Cause> CausesOf(const RunOutcome& outcome, const Args& args) {
  std::vector<report::Cause> causes;
  if (const std::size_t count = outcome.input_errors; count != 0) {
    causes.push_back({kExitInput, "errors", count,
                      base::CountText(count, "input error", "input errors"),
                      outcome.error_examples});
  }
  if (const std::size_t count = outcome.failures; count != 0)
    causes.push_back({kExitFindings, "findings", count,
                      base::CountText(count, outcome.failure, outcome.several_failures)});
  // After an error that is no cause of its own.
  if (outcome.nothing_evaluated && !args.allow_empty && outcome.input_errors == 0) {
    const std::string where = base::Join(outcome.empty_environments);
    causes.push_back({kExitNothing, "nothing-checked", 1,
                      outcome.nothing + (where.empty() ? "" : " in " + where) +
                          " (--allow-empty accepts that)"});
  }
  if (const std::size_t count = outcome.warnings; count != 0 && args.strict) {
    causes.push_back({kExitNothing, "warnings", count,
                      "--strict fails on " + base::CountText(count, "warning", "warnings"),
                      outcome.warning_examples});
  }
  causes.insert(causes.end(), outcome.unchecked.begin(), outcome.unchecked.end());
  const int status = args.apply.warn_exit_code;
  if (const std::size_t count = outcome.warned; count != 0 && status != 0) {
    causes.push_back({status, "warn-results", count,
                      base::CountText(count, "result is a warning", "results are warnings") +
                          ", with --warn-exit-code or --warnings-as-errors"});
  } else if (outcome.passed == 0 && args.apply.warn_no_pass && status != 0) {
    causes.push_back({status, "no-pass", 1, "nothing passed, with --warn-no-pass"});
  }
  return causes;
}

int ExitStatus(const RunOutcome& outcome, const Args& args) {
  const std::vector<report::Cause> causes = CausesOf(outcome, args);
  return causes.empty() ? kExitClean : causes.front().status;
}

int Conclude(const RunOutcome& outcome, const Args& args, bool shows_failures) {
  report::Ending ending;
  ending.causes = CausesOf(outcome, args);
  if (shows_failures && !ending.has_other_causes()) return ending.status();
  std::fflush(stdout);
  std::fputs(report::ClosingLines(ending).c_str(), stderr);
  return ending.status();
}

}  // namespace portcullis::cli
