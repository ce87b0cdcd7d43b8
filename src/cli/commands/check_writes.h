#ifndef PORTCULLIS_CLI_COMMANDS_CHECK_WRITES_H_
#define PORTCULLIS_CLI_COMMANDS_CHECK_WRITES_H_

// This part of `check` runs the admission webhook's own validation, to find out whether `kubectl
// apply` could store a policy or an exception.

#include "cli/commands/check_report.h"
#include "schema/schema.h"
#include "world/policy_sources.h"

namespace portcullis::cli {

// Reports the errors for which the webhook would reject a document that has loaded successfully.
void CheckWrite(const world::PolicySource& source, const schema::TypeTable& types,
                CheckReport& report);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_CHECK_WRITES_H_
