#ifndef PORTCULLIS_CLI_ARGS_POD_SECURITY_H_
#define PORTCULLIS_CLI_ARGS_POD_SECURITY_H_

// The Pod Security Standards on the command line: `--pss LEVEL[:VERSION]` beside other policies,
// and the level baseline when manifests are to be checked and no policy is named. Pure functions.

#include <optional>
#include <string>
#include <string_view>

#include "base/error.h"
#include "cli/args/args.h"
#include "podsecurity/policies.h"

namespace portcullis::cli {

// "baseline", "restricted:v1.30", "restricted:1.30", "baseline:latest".
base::Result<podsecurity::PolicyQuestion> ParsePodSecurity(std::string_view word);

// What a run checks of them; nothing if it has policies of its own and does not ask for more.
std::optional<podsecurity::PolicyQuestion> PodSecurityOf(const Args& args);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_ARGS_POD_SECURITY_H_
