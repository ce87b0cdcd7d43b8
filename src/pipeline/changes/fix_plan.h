#ifndef PORTCULLIS_PIPELINE_CHANGES_FIX_PLAN_H_
#define PORTCULLIS_PIPELINE_CHANGES_FIX_PLAN_H_

// Decides what `--fix` writes for one object. It applies the idempotent policies until nothing
// changes, so that a second run has nothing to do. It is not thread-safe.

#include <optional>

#include "pipeline/session/session.h"

namespace portcullis::pipeline {

// Reports the changes that cannot be written, and returns the object with the remaining changes.
// Returns nullopt if the object must stay as it is. The result may point into `arena`.
std::optional<engine::ManifestResult> PlanFix(Session& session, const input::Document& document,
                                              const engine::ManifestResult& first,
                                              base::Arena& arena, DiagnosticSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CHANGES_FIX_PLAN_H_
