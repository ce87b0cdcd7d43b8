#ifndef PORTCULLIS_SERVER_POLICY_PATHS_H_
#define PORTCULLIS_SERVER_POLICY_PATHS_H_

// Finds the directories and the unread files below the paths of --policies. The functions read the
// file system and keep no state.

#include <set>
#include <string>
#include <vector>

#include "input/files.h"

namespace portcullis::server {

// Returns the directories in which a change can affect the policies of `paths`.
std::vector<std::string> FoldersOf(const std::vector<std::string>& paths);

// Returns the files below the directories in `paths` that are not in `read`. Hidden files count
// only if they are named like manifests, because editors, git and the kubelet keep their own hidden
// files there.
std::set<std::string> SkippedFiles(const std::vector<std::string>& paths,
                                   const std::vector<input::InputFile>& read);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_POLICY_PATHS_H_
