// Checks combinations of inputs that the flag parser cannot check.

#include <algorithm>
#include <cstdio>
#include <string>
#include <vector>

#include "cli/args/args.h"
#include "pipeline/inputs/pod_security.h"

namespace portcullis::cli {

bool CheckInputs(const Args& args) {
  const auto fail = [](const char* text) {
    std::fprintf(stderr, "error: %s\n", text);
    return false;
  };
  const auto uses_stdin = [](const std::vector<std::string>& paths) {
    return std::ranges::contains(paths, "-");
  };
  if (!args.values_file.empty() && !args.set_values.empty()) {
    return fail("pass the values either using set flag or values_file flag");
  }
  const bool has_resources = args.scan.enabled || args.diff.search || !args.resources.empty() ||
                             !args.payloads.empty() || !args.http_payloads.empty() ||
                             !args.envoy_payloads.empty() ||
                             (!args.old_file.empty() && args.operation == "DELETE");
  if (!has_resources && !args.environment.empty()) {
    return fail(
        (args.config_file + ": environment " + args.environment + " has no resources").c_str());
  }
  if (args.policies.empty() && !has_resources && args.evaluation.assumes_pss) {
    return fail(
        "nothing to check: pass manifests with -r, such as -r . for this directory; without "
        "policies, the Pod Security Standards are checked");
  }
  if (args.policies.empty() && !pipeline::PodSecurityOf(args) && args.evaluation.has_policies &&
      !args.scan.enabled) {
    return fail("no policies given: pass files, directories, or - for standard input");
  }
  if (!has_resources) return fail(args.evaluation.no_resources);
  if (args.apply.update_baseline && args.apply.baseline.empty()) {
    return fail("--update-baseline needs --baseline FILE");
  }
  if (args.apply.update_baseline && !args.changed_since.empty()) {
    return fail("--update-baseline cannot be combined with --changed-since");
  }
  if (uses_stdin(args.policies) && uses_stdin(args.resources)) {
    return fail("standard input can hold policies or resources, not both");
  }
  return true;
}

}  // namespace portcullis::cli
