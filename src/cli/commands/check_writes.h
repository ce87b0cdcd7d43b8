#ifndef PORTCULLIS_CLI_COMMANDS_CHECK_WRITES_H_
#define PORTCULLIS_CLI_COMMANDS_CHECK_WRITES_H_

// The part of `check` that asks the webhook's own code whether `kubectl apply` could store a policy
// or an exception.

#include "cli/commands/check_report.h"
#include "schema/schema.h"
#include "world/policy_sources.h"

namespace portcullis::cli {

// Reports what the webhook refuses in a document that has loaded.
void CheckWrite(const world::PolicySource& source, const schema::TypeTable& types,
                CheckReport& report);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_CHECK_WRITES_H_
