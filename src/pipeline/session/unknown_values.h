#ifndef PORTCULLIS_PIPELINE_SESSION_UNKNOWN_VALUES_H_
#define PORTCULLIS_PIPELINE_SESSION_UNKNOWN_VALUES_H_

// Withdraws the results that depend on a Flux variable without a value. It tries values from the
// rule's own constants in the variable's field, and withdraws a result that changes. If a rule
// compares the field with something other than constants, it is enough that the rule names the
// field. This is a heuristic, so Session counts the object as unchecked in any case. It is not
// thread-safe.

#include <span>

#include "pipeline/session/session.h"
#include "project/gitops/substitution.h"

namespace portcullis::pipeline {

// Turns the rows of `result` that depend on one of `fields` into skips, and warns at the field.
// Returns true if there was such a rule. New rows live in `arena`.
bool WithdrawUnknownResults(Session& session, const input::Document& document,
                            std::span<const project::UnknownField> fields,
                            engine::ManifestResult& result, base::Arena& arena,
                            DiagnosticSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_UNKNOWN_VALUES_H_
