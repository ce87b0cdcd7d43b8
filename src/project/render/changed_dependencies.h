#ifndef PORTCULLIS_PROJECT_RENDER_CHANGED_DEPENDENCIES_H_
#define PORTCULLIS_PROJECT_RENDER_CHANGED_DEPENDENCIES_H_

// `helm dependency update` writes archives and lock files, which Git usually ignores. This finds
// those that would be wrong for a chart as it was in a revision. Not thread-safe.

#include "project/git/checkout.h"
#include "project/git/revisions.h"
#include "project/system/paths.h"

namespace portcullis::project {

// Returns today's archives, unpacked charts and lock files of the dependencies that have changed. A
// dependency has changed if its declaration or its locked version has, or the directory that its
// `file://` URL names. `revision` must not have its unversioned files yet.
PathSet FilesOfChangedDependencies(const Checkout& revision, const ChangedFiles& changed);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_CHANGED_DEPENDENCIES_H_
