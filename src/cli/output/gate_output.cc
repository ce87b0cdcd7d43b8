// Prints the results of `apply`, `validate` and `scan`: the findings, diagnostics, --fix diffs,
// post-renderer manifests and the closing lines that explain the exit status.

#include "cli/output/gate_output.h"

#include <algorithm>
#include <cstdio>
#include <string>
#include <vector>

#include "base/count_text.h"
#include "base/join.h"
#include "pipeline/gate/outcome.h"
#include "report/ending.h"
#include "report/output.h"

namespace portcullis::cli {
namespace {

// Prints one warning with the numbers of objects and inputs that could not be checked. It prints
// nothing if the run fails for a reason other than its findings.
void WarnOfUnchecked(const report::Ending& ending) {
  std::vector<std::string> counts;
  if (ending.unchecked_objects != 0)
    counts.push_back(base::CountText(ending.unchecked_objects, "object", "objects"));
  if (ending.unchecked_inputs != 0)
    counts.push_back(base::CountText(ending.unchecked_inputs, "input", "inputs"));
  if (counts.empty() || ending.has_other_causes()) return;
  report::PrintLine("warning: " + base::Join(counts, " and ") +
                        " could not be checked; run without -q to see why",
                    stderr);
}

}  // namespace

GateOutput::GateOutput(const Args& args)
    : is_text_(args.format == "text" && !args.results.generate_exceptions),
      secrets_(!args.show_secrets),
      outputs_(args, secrets_),
      diagnostics_(outputs_.writer(), ConsoleOf(args), &secrets_) {
  if (args.quiet) diagnostics_.ShowErrorsOnly();
  diagnostics_.ShowDetails(args.verbose);
  diagnostics_.PutCausesFirst(args.strict);
  for (const base::Error& problem : outputs_.problems()) diagnostics_.Error(problem);
}

// Prints the diff with control characters made harmless. Windows line endings and a byte order mark
// are printed unchanged, because they cannot control a terminal and `git apply` needs them.
void GateOutput::AddDiff(std::string_view diff) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  while (!diff.empty()) {
    std::string_view line = diff.substr(0, diff.find('\n'));
    diff.remove_prefix(std::min(line.size() + 1, diff.size()));
    if (line.find(kByteOrderMark) == 1) {
      std::fwrite(line.data(), 1, 1 + kByteOrderMark.size(), stdout);
      line.remove_prefix(1 + kByteOrderMark.size());
    }
    const bool has_return = line.ends_with('\r');
    report::PrintText(line.substr(0, line.size() - (has_return ? 1 : 0)), stdout);
    std::fputs(has_return ? "\r\n" : "\n", stdout);
  }
}

void GateOutput::Finish(const pipeline::Conclusion& conclusion) {
  // Text output already ends with the findings or their count, so it needs closing lines only if
  // the run fails for another reason.
  const auto closing = [&] {
    const report::Ending& ending = *conclusion.summary().ending;
    return is_text_ && !ending.has_other_causes() ? "" : report::ClosingLines(ending);
  };
  outputs_.Finish(
      conclusion.summary, [this](const base::Error& error) { diagnostics_.Error(error); },
      [&] { diagnostics_.Finish(closing().empty() ? 0 : 1); });
  // Print the post-renderer's manifests only if the whole run passed, so that unchecked objects are
  // never installed.
  const std::string_view manifests = conclusion.manifests;
  if (conclusion.summary().ending->status() == pipeline::kExitClean && !manifests.empty())
    std::fwrite(manifests.data(), 1, manifests.size(), stdout);
  if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) {
    diagnostics_.Error({base::ErrorCode::kIo, "writing to standard output failed"});
    std::clearerr(stdout);
  }
  for (const std::string& line : conclusion.remarks) report::PrintLine(line, stderr);
  // With -q, the warnings and counts about unchecked inputs are hidden, so print one warning
  // instead.
  if (diagnostics_.shows_errors_only()) WarnOfUnchecked(*conclusion.summary().ending);
  report::PrintText(closing(), stderr);
}

}  // namespace portcullis::cli
