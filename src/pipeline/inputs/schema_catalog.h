#ifndef PORTCULLIS_PIPELINE_INPUTS_SCHEMA_CATALOG_H_
#define PORTCULLIS_PIPELINE_INPUTS_SCHEMA_CATALOG_H_

// Loads the schemas that `--schemas` finds for custom resources without a CRD
// (docs/reference/checking-files.md). Such a schema gives neither a kind's plural nor its scope, so
// validation uses it but policies do not.

#include <memory>

#include "engine/snapshot.h"
#include "input/document_stream.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/options.h"

namespace portcullis::pipeline {

// Returns a copy of `snapshot` with the schemas found for the resources' kinds, or null if none was
// found. Rewinds `resources`.
std::unique_ptr<const engine::Snapshot> LoadSchemas(const Options& options,
                                                    const engine::Snapshot& snapshot,
                                                    input::DocumentStream& resources,
                                                    DiagnosticSink& sink);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_SCHEMA_CATALOG_H_
