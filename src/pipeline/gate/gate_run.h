#ifndef PORTCULLIS_PIPELINE_GATE_GATE_RUN_H_
#define PORTCULLIS_PIPELINE_GATE_GATE_RUN_H_

// The run of `apply`, `validate` and `scan`: every check on every resource, as a stream. Memory
// does not grow with the number of resources. One run at a time: the Kubernetes version and the
// default namespace are settings of the process, which a named environment changes.

#include <span>

#include "pipeline/gate/result_sink.h"
#include "pipeline/inputs/options.h"

namespace portcullis::pipeline {

// Checks each of `environments`, of which there must be one at least. `shared` decides what fails
// the run as a whole. Without named environments, it is also the only environment. Returns the exit
// status.
int RunGate(const Options& shared, std::span<const Options* const> environments, ResultSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_GATE_GATE_RUN_H_
