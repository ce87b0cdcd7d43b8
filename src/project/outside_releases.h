#ifndef PORTCULLIS_PROJECT_OUTSIDE_RELEASES_H_
#define PORTCULLIS_PROJECT_OUTSIDE_RELEASES_H_

// Finds the Flux Kustomizations and Argo CD Applications that change the inputs but are not among
// them, by searching the rest of the git repository. One thread.

#include <span>
#include <string>

#include "project/found_files.h"
#include "project/gitops_index.h"
#include "project/search.h"

namespace portcullis::project {

// Records each such release as unchecked. `paths` are the command-line arguments, whose files
// `index` must already have.
void RecordOutsideReleases(std::span<const std::string> paths, const SearchOptions& options,
                           GitOpsIndex& index, FoundFiles& found);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_OUTSIDE_RELEASES_H_
