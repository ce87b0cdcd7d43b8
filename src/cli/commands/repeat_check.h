#ifndef PORTCULLIS_CLI_COMMANDS_REPEAT_CHECK_H_
#define PORTCULLIS_CLI_COMMANDS_REPEAT_CHECK_H_

// Runs mutating policies twice on each resource. An API server asks a webhook again when another
// one changed the object, and for every later update: what a policy adds each time piles up.

#include "cli/args/args.h"
#include "pipeline/inputs/diagnostics.h"

namespace portcullis::cli {

// Warns of every policy among `args.policies` that changes a resource which it has changed already.
void CheckRepeats(const Args& args, DiagnosticSink& sink);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_REPEAT_CHECK_H_
