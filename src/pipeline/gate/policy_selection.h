#ifndef PORTCULLIS_PIPELINE_GATE_POLICY_SELECTION_H_
#define PORTCULLIS_PIPELINE_GATE_POLICY_SELECTION_H_

// Selects the policies whose results count, according to `--only` and `--severity`. It is not
// thread-safe.

#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/options.h"
#include "policy/common/family.h"
#include "world/policy_sources.h"

namespace portcullis::pipeline {

bool IsSelectedPolicy(const Options& options, const policy::PolicyInfo& policy);

// Reports each name given to `--only` that matches no policy. Such a typo would otherwise look like
// a run without findings.
void CheckPolicySelection(const Options& options, const world::PolicySources& policies,
                          DiagnosticSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_GATE_POLICY_SELECTION_H_
