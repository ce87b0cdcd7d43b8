#ifndef PORTCULLIS_PROJECT_GRAPH_DOWNLOADS_H_
#define PORTCULLIS_PROJECT_GRAPH_DOWNLOADS_H_

// Kustomize downloads whatever a kustomization names by URL, and has no flag to prevent that. So a
// build is searched for such names before it runs. Thread-safe.

#include <string>

#include "project/files/search.h"

namespace portcullis::project {

// Why the options do not allow building `directory`, with `edits` (gitops/overlay.h) unless they
// are empty, and the flag that would. Empty if they do. An empty directory stands for Helm's
// output.
std::string ForbiddenDownload(const std::string& directory, const std::string& edits,
                              const SearchOptions& options);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_DOWNLOADS_H_
