#ifndef PORTCULLIS_PROJECT_RENDER_CHANGED_DEPENDENCIES_H_
#define PORTCULLIS_PROJECT_RENDER_CHANGED_DEPENDENCIES_H_

// `helm dependency update` writes archives and lock files, which Git usually ignores. This header
// finds the files of that kind that would be wrong for a chart as it was in a git revision. Not
// thread-safe.

#include "project/git/checkout.h"
#include "project/git/revisions.h"
#include "project/system/paths.h"

namespace portcullis::project {

// Returns the working tree's archives, unpacked charts and lock files of the dependencies that have
// changed. A dependency has changed if its declaration, its locked version or the directory that
// its `file://` URL names has changed. Call this before Checkout::AddUnversionedFiles on
// `revision`.
PathSet FilesOfChangedDependencies(const Checkout& revision, const ChangedFiles& changed);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_CHANGED_DEPENDENCIES_H_
