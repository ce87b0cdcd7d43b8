#ifndef PORTCULLIS_PIPELINE_CHANGES_FIX_PLAN_H_
#define PORTCULLIS_PIPELINE_CHANGES_FIX_PLAN_H_

// Decides what `--fix` writes for one object: the result of the idempotent policies, applied until
// nothing changes, so that a second run has nothing to do. One thread.

#include <optional>

#include "pipeline/session/session.h"

namespace portcullis::pipeline {

// Reports what cannot be written and returns the rest, or nothing if the object must stay as it is.
// The result may live in `arena`.
std::optional<engine::ManifestResult> PlanFix(Session& session, const input::Document& document,
                                              const engine::ManifestResult& first,
                                              base::Arena& arena, DiagnosticSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CHANGES_FIX_PLAN_H_
