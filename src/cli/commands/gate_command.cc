// Implements `apply`, `validate` and `scan`: runs the pipeline, and writes its results to the
// standard streams.

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <span>
#include <vector>

#include "cli/commands/commands.h"
#include "cli/output/gate_output.h"
#include "pipeline/gate/gate_run.h"

namespace portcullis::cli {

int RunGate(const Args& args) {
  // Ignore SIGXFSZ, so that exceeding the file size limit gives a write error instead of killing
  // the process.
  std::signal(SIGXFSZ, SIG_IGN);
  const std::span<const Args> environments =
      args.environments.empty() ? std::span(&args, 1) : std::span(args.environments);
  if (!std::ranges::all_of(environments, CheckInputs)) return kExitInput;
  if (args.search.deploys_objects && environments.size() > 1) {
    std::fputs(
        "error: objects are written for one environment at a time: choose it with --environment\n",
        stderr);
    return kExitInput;
  }
  GateOutput output(args);
  if (args.ignores_environments && !args.apply.post_renderer) {
    output.diagnostics().Advice({base::ErrorCode::kUnsupported,
                                 "the environments of " + args.config_file +
                                     " are not used, because the command line names the manifests; "
                                     "--environment selects their settings"});
  }
  std::vector<const pipeline::Options*> options;
  for (const Args& environment : environments) {
    options.push_back(&environment);
    for (const std::string& warning : environment.warnings)
      output.diagnostics().Announce({base::ErrorCode::kUnsupported, warning});
  }
  return pipeline::RunGate(args, options, output);
}

}  // namespace portcullis::cli
