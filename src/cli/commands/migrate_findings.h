#ifndef PORTCULLIS_CLI_COMMANDS_MIGRATE_FINDINGS_H_
#define PORTCULLIS_CLI_COMMANDS_MIGRATE_FINDINGS_H_

// Formats the findings of `migrate plan` and `migrate check` (docs/reference/migrate.md).

#include "base/arena.h"
#include "cli/args/args.h"
#include "doc/value.h"
#include "migrate/findings.h"

namespace portcullis::cli {

// Prints what needs attention, and then one line for each note. -v prints the notes in full, and -q
// leaves them out.
void PrintFindings(const migrate::Findings& findings, const Args& args);
doc::Value FindingsDocument(const migrate::Findings& findings, base::Arena& arena);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_MIGRATE_FINDINGS_H_
