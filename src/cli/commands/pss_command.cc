// `pss`: prints the Pod Security Standards as native policies.

#include <cstdio>

#include "cli/commands/commands.h"
#include "pipeline/inputs/pod_security.h"

namespace portcullis::cli {

int RunPss(const Args& args) {
  const auto question = pipeline::ParsePodSecurity(args.pss.empty() ? "baseline" : args.pss);
  if (!question.ok()) return kExitInput;
  podsecurity::PolicyQuestion printed = *question;
  printed.binding = podsecurity::Binding::kWorkloads;
  std::fputs(podsecurity::PolicyText(printed).c_str(), stdout);
  return kExitClean;
}

}  // namespace portcullis::cli
