#ifndef PORTCULLIS_PIPELINE_GATE_POLICY_SELECTION_H_
#define PORTCULLIS_PIPELINE_GATE_POLICY_SELECTION_H_

// The policies whose results count, as `--only` and `--severity` select them. One thread.

#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/options.h"
#include "policy/common/family.h"
#include "world/policy_sources.h"

namespace portcullis::pipeline {

bool IsSelectedPolicy(const Options& options, const policy::PolicyInfo& policy);

// Reports each name of `--only` that no policy has, which would look like a run without findings.
void CheckPolicySelection(const Options& options, const world::PolicySources& policies,
                          DiagnosticSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_GATE_POLICY_SELECTION_H_
