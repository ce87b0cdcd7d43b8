#ifndef PORTCULLIS_PIPELINE_SESSION_STRAY_MANIFESTS_H_
#define PORTCULLIS_PIPELINE_SESSION_STRAY_MANIFESTS_H_

// Reports manifests that were passed as policies and therefore were not checked. This happens with
// `-r apps/*`, because -r takes only the first path that the shell expands. It is not thread-safe.

#include <span>
#include <string>

#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/inputs.h"

namespace portcullis::pipeline {

// Reports manifests that were passed as policies by mistake. Call it after Inputs::Build.
// `after_resources` holds the path arguments that follow -r and its value.
//
// The function reports an error for each directory among them that has workloads and no policy. If
// an earlier one of these arguments has a policy, the function ignores workloads that a policy may
// look up.
//
// If the run has no errors, the function prints one warning that names the remaining arguments with
// manifests and no policy. With -q, which hides the warnings about single files, this warning also
// names the files with unused manifests in policy directories.
void ReportStrayManifests(std::span<const std::string> after_resources, Inputs& inputs,
                          DiagnosticSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_STRAY_MANIFESTS_H_
