#ifndef PORTCULLIS_PIPELINE_SESSION_STRAY_MANIFESTS_H_
#define PORTCULLIS_PIPELINE_SESSION_STRAY_MANIFESTS_H_

// Reports manifests that were passed as policies and therefore were not checked. This happens with
// `-r apps/*`, because -r takes only the first path that the shell expands. It is not thread-safe.

#include <span>
#include <string>

#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/inputs.h"

namespace portcullis::pipeline {

// Reports an error for a directory in `after_resources` that has workloads and no policy. If the
// directory comes after the policies, workloads that a policy may look up do not count. If the run
// has no errors, one warning then names the other arguments that hold manifests and no policy. It
// also names the stray manifests whose own warnings -q hides. Call it after Inputs::Build.
void ReportStrayManifests(std::span<const std::string> after_resources, Inputs& inputs,
                          DiagnosticSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_STRAY_MANIFESTS_H_
