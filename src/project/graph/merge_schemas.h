#ifndef PORTCULLIS_PROJECT_GRAPH_MERGE_SCHEMAS_H_
#define PORTCULLIS_PROJECT_GRAPH_MERGE_SCHEMAS_H_

// Before its first merge patch, Kustomize parses the schemas of all built-in kinds, which takes
// twice as long as the rest of a small build. They say nothing about custom resources. Thread-safe.

#include <string>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::project {

// Whether the build of a kustomization in `directory` merges patches, and certainly only into
// custom resources. Its output is then the same with an empty `openapi` document.
bool MergesOnlyCustomResources(const doc::Value& kustomization, const std::string& directory,
                               base::Arena& arena);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_MERGE_SCHEMAS_H_
