#ifndef PORTCULLIS_CLI_RUN_SCHEMA_CATALOG_H_
#define PORTCULLIS_CLI_RUN_SCHEMA_CATALOG_H_

// The schemas that `--schemas` finds for custom resources without a CRD (docs/schemas.md). They
// say nothing about a kind's plural or scope, so only validation uses them, and policies do not.

#include <memory>

#include "cli/args/args.h"
#include "cli/run/diagnostics.h"
#include "engine/snapshot.h"
#include "input/document_stream.h"

namespace portcullis::cli {

// `snapshot` with the kinds that were found for the resources; null if there are none. Rewinds the
// stream.
std::unique_ptr<const engine::Snapshot> LoadSchemas(const Args& args,
                                                    const engine::Snapshot& snapshot,
                                                    input::DocumentStream& resources,
                                                    DiagnosticSink& sink);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_RUN_SCHEMA_CATALOG_H_
