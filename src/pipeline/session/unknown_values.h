#ifndef PORTCULLIS_PIPELINE_SESSION_UNKNOWN_VALUES_H_
#define PORTCULLIS_PIPELINE_SESSION_UNKNOWN_VALUES_H_

// Withdraws the results that depend on a Flux variable without a value. A result depends on a field
// if it changes for some value of that field; the values tried come from the rule's own constants.
// Where a rule compares with something else, naming the field is enough. This is a heuristic, so
// Session counts the object as unchecked whatever is found here. One thread.

#include <span>

#include "pipeline/session/session.h"
#include "project/gitops/substitution.h"

namespace portcullis::pipeline {

// Turns the dependent rows of `result` into skips, with a warning at the field. Returns whether any
// rule depends on an unknown field. New rows live in `arena`.
bool WithdrawUnknownResults(Session& session, const input::Document& document,
                            std::span<const project::UnknownField> fields,
                            engine::ManifestResult& result, base::Arena& arena,
                            DiagnosticSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_UNKNOWN_VALUES_H_
