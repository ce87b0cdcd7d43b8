#ifndef PORTCULLIS_SERVER_POLICY_PATHS_H_
#define PORTCULLIS_SERVER_POLICY_PATHS_H_

// What lies below the paths of --policies, besides the files that are read. The functions read the
// file system and keep nothing.

#include <set>
#include <string>
#include <vector>

#include "input/files.h"

namespace portcullis::server {

// The directories in which a change can affect the policies of `paths`.
std::vector<std::string> FoldersOf(const std::vector<std::string>& paths);

// The files in the directories among `paths` that are not among `read`. Hidden files count only if
// they are named like manifests, because editors, git and the kubelet keep their own there.
std::set<std::string> SkippedFiles(const std::vector<std::string>& paths,
                                   const std::vector<input::InputFile>& read);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_POLICY_PATHS_H_
