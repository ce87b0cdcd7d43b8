#ifndef PORTCULLIS_PIPELINE_INPUTS_SCHEMA_CATALOG_H_
#define PORTCULLIS_PIPELINE_INPUTS_SCHEMA_CATALOG_H_

// The schemas that `--schemas` finds for custom resources without a CRD
// (docs/reference/checking-files.md). They say nothing about a kind's plural or scope, so only
// validation uses them, and policies do not.

#include <memory>

#include "engine/snapshot.h"
#include "input/document_stream.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/options.h"

namespace portcullis::pipeline {

// `snapshot` with the kinds that were found for the resources; null if there are none. Rewinds the
// stream.
std::unique_ptr<const engine::Snapshot> LoadSchemas(const Options& options,
                                                    const engine::Snapshot& snapshot,
                                                    input::DocumentStream& resources,
                                                    DiagnosticSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_SCHEMA_CATALOG_H_
