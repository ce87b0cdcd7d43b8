#ifndef PORTCULLIS_PROJECT_FILES_IGNORED_PATHS_H_
#define PORTCULLIS_PROJECT_FILES_IGNORED_PATHS_H_

// Asks Git which untracked files and directories it ignores. Git is asked once for each repository
// in the life of the process. If Git is missing or fails, nothing is ignored. Paths are absolute.
// Thread-safe.

#include <string>

#include "project/system/paths.h"

namespace portcullis::project {

// Returns the ignored paths that a search of `directory` must leave out. An ignored directory
// stands for all that is in it. The result lives as long as the process.
//
// Returns null outside a repository, and at or below an ignored directory. A search gets there only
// because the user has named that directory.
const PathSet* IgnoredPathsFor(const std::string& directory);

// Returns true if Git would ignore a new manifest in the directory, although it may track other
// files there. That is never true of a repository's root.
bool IgnoresNewFilesIn(const std::string& directory);

// Returns true if Git would ignore a file at this path, which does not exist.
bool WouldGitIgnore(const std::string& path);

// Declares the ignored paths of a temporary checkout, so that Git is not asked for them. Call it
// before the checkout is searched.
void SetIgnoredPaths(const std::string& repository, PathSet paths);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FILES_IGNORED_PATHS_H_
