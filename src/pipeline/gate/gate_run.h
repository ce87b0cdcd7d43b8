#ifndef PORTCULLIS_PIPELINE_GATE_GATE_RUN_H_
#define PORTCULLIS_PIPELINE_GATE_GATE_RUN_H_

// Runs `apply`, `validate` and `scan`. Resources are streamed through all checks, so memory does
// not grow with their number. Only one run may be active at a time, because the Kubernetes version
// and the default namespace are process-wide settings, which a named environment changes.

#include <span>

#include "pipeline/gate/result_sink.h"
#include "pipeline/inputs/options.h"

namespace portcullis::pipeline {

// Checks each of `environments`, which must not be empty, and returns the exit status. `shared`
// decides what fails the run as a whole. Without named environments, `shared` is also the only
// environment.
int RunGate(const Options& shared, std::span<const Options* const> environments, ResultSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_GATE_GATE_RUN_H_
