#ifndef PORTCULLIS_PIPELINE_INPUTS_POD_SECURITY_H_
#define PORTCULLIS_PIPELINE_INPUTS_POD_SECURITY_H_

// The Pod Security Standards on the command line: `--pss LEVEL[:VERSION]` beside other policies,
// and the level baseline when manifests are to be checked and no policy is named. Pure functions.

#include <optional>
#include <string>
#include <string_view>

#include "base/error.h"
#include "input/document.h"
#include "pipeline/inputs/options.h"
#include "podsecurity/policies.h"

namespace portcullis::pipeline {

// "baseline", "restricted:v1.30", "restricted:1.30", "baseline:latest".
base::Result<podsecurity::PolicyQuestion> ParsePodSecurity(std::string_view word);

// What a run checks of them; nothing if it has policies of its own and does not ask for more.
std::optional<podsecurity::PolicyQuestion> PodSecurityOf(const Options& options);

class DiagnosticSink;
// Warns if a Namespace's label or a `podSecurity` rule names a version that is newer than ours.
void NoteNewerStandards(const input::Document& document, DiagnosticSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_POD_SECURITY_H_
