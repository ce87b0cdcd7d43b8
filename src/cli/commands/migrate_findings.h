#ifndef PORTCULLIS_CLI_COMMANDS_MIGRATE_FINDINGS_H_
#define PORTCULLIS_CLI_COMMANDS_MIGRATE_FINDINGS_H_

// How `migrate plan` and `migrate check` show their findings (docs/migrate.md).

#include "base/arena.h"
#include "doc/value.h"
#include "migrate/findings.h"

namespace portcullis::cli {

// On standard output, each level after an empty line.
void PrintFindings(const migrate::Findings& findings, bool with_notes);
doc::Value FindingsDocument(const migrate::Findings& findings, base::Arena& arena);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_MIGRATE_FINDINGS_H_
