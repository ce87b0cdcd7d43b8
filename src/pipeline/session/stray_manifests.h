#ifndef PORTCULLIS_PIPELINE_SESSION_STRAY_MANIFESTS_H_
#define PORTCULLIS_PIPELINE_SESSION_STRAY_MANIFESTS_H_

// Reports manifests that were passed as policies, and that nothing checks. That happens with
// `-r apps/*`, because -r takes only the first of the shell's words. One thread.

#include <span>
#include <string>

#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/inputs.h"

namespace portcullis::pipeline {

// A directory among `after_resources` with workloads and no policy is an error. Other stray
// manifests have a warning each, which this sums up if -q hides them. Call it after Inputs::Build.
void ReportStrayManifests(std::span<const std::string> after_resources, Inputs& inputs,
                          DiagnosticSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_STRAY_MANIFESTS_H_
