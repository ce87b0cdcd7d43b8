#ifndef PORTCULLIS_PIPELINE_SESSION_GRAPH_FINDINGS_H_
#define PORTCULLIS_PIPELINE_SESSION_GRAPH_FINDINGS_H_

// What the graph of a repository adds to the results of an object. One thread.

#include "base/arena.h"
#include "engine/manifest.h"
#include "input/document.h"
#include "project/repository_reader.h"
#include "report/results.h"

namespace portcullis::pipeline {

// Fails a release for each of its paths that this repository does not have.
void FailMissingPaths(project::RepositoryReader& reader, const input::Document& document,
                      engine::ManifestResult& result, base::Arena& arena);

// Whether the changes removed a path of the release.
bool HasLostPath(project::RepositoryReader& reader, const input::Document& document,
                 const project::ChangedFiles& changed);

// Moves the findings in Kustomize's output to the places that they come from.
void PointToSources(project::RepositoryReader& reader, const input::Document& document,
                    report::ResourceResults& out);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_GRAPH_FINDINGS_H_
