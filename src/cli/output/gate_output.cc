#include "cli/output/gate_output.h"

#include <cstdio>
#include <string>
#include <vector>

#include "base/count_text.h"
#include "base/join.h"
#include "pipeline/gate/outcome.h"
#include "report/ending.h"

namespace portcullis::cli {
namespace {

void WarnOfUnchecked(const report::Ending& ending) {
  std::vector<std::string> counts;
  if (ending.unchecked_objects != 0)
    counts.push_back(base::CountText(ending.unchecked_objects, "object", "objects"));
  if (ending.unchecked_inputs != 0)
    counts.push_back(base::CountText(ending.unchecked_inputs, "input", "inputs"));
  if (counts.empty() || ending.has_other_causes()) return;
  std::fprintf(stderr, "warning: %s could not be checked; run without -q to see why\n",
               base::Join(counts, " and ").c_str());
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

void GateOutput::AddDiff(std::string_view diff) {
  std::fwrite(diff.data(), 1, diff.size(), stdout);
}

void GateOutput::Finish(const pipeline::Conclusion& conclusion) {
  // Text ends with the findings or their count, so those alone need no further line.
  const auto closing = [&] {
    const report::Ending& ending = *conclusion.summary().ending;
    return is_text_ && !ending.has_other_causes() ? "" : report::ClosingLines(ending);
  };
  outputs_.Finish(
      conclusion.summary, [this](const base::Error& error) { diagnostics_.Error(error); },
      [&] { diagnostics_.Finish(closing().empty() ? 0 : 1); });
  // Nobody installs what was not checked as a whole.
  const std::string_view manifests = conclusion.manifests;
  if (conclusion.summary().ending->status() == pipeline::kExitClean && !manifests.empty())
    std::fwrite(manifests.data(), 1, manifests.size(), stdout);
  if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) {
    diagnostics_.Error({base::ErrorCode::kIo, "writing to standard output failed"});
    std::clearerr(stdout);
  }
  for (const std::string& line : conclusion.remarks) std::fprintf(stderr, "%s\n", line.c_str());
  // -q has hidden the warnings and the counts that would say so.
  if (diagnostics_.shows_errors_only()) WarnOfUnchecked(*conclusion.summary().ending);
  std::fputs(closing().c_str(), stderr);
}

}  // namespace portcullis::cli
