#ifndef PORTCULLIS_CLI_RUN_UNCHECKED_CLASSES_H_
#define PORTCULLIS_CLI_RUN_UNCHECKED_CLASSES_H_

// Whether what a run could not check fails it: `--strict`, `--accept` and `--fail-on`.

#include "cli/args/args.h"
#include "cli/run/diagnostics.h"
#include "project/files/input_record.h"

namespace portcullis::cli {

// If it does, this also names the classes on the sink. `is_empty`: nothing was evaluated.
bool FailsAsUnchecked(const Args& args, const project::InputRecord& record, bool is_empty,
                      DiagnosticSink& sink);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_RUN_UNCHECKED_CLASSES_H_
