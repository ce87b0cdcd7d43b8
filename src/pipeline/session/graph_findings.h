#ifndef PORTCULLIS_PIPELINE_SESSION_GRAPH_FINDINGS_H_
#define PORTCULLIS_PIPELINE_SESSION_GRAPH_FINDINGS_H_

// Improves an object's results with what is known about the repository's releases and
// kustomizations. It is not thread-safe.

#include "base/arena.h"
#include "engine/manifest.h"
#include "input/document.h"
#include "project/repository_reader.h"
#include "report/results.h"

namespace portcullis::pipeline {

// Adds a failure for each path that a release refers to but this repository lacks.
void FailMissingPaths(project::RepositoryReader& reader, const input::Document& document,
                      engine::ManifestResult& result, base::Arena& arena);

// Returns true if the changes removed a path that the release refers to.
bool HasLostPath(project::RepositoryReader& reader, const input::Document& document,
                 const project::ChangedFiles& changed);

// Points the findings in Kustomize's output at the source files that they come from.
void PointToSources(project::RepositoryReader& reader, const input::Document& document,
                    report::ResourceResults& out);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_GRAPH_FINDINGS_H_
