#ifndef PORTCULLIS_WORLD_ENVIRONMENTS_OF_FILES_H_
#define PORTCULLIS_WORLD_ENVIRONMENTS_OF_FILES_H_

// Compares the environments that the paths of a run's files name.

#include <vector>

#include "input/document_stream.h"
#include "world/environments.h"

namespace portcullis::world {

// Returns false if none of `files` can belong to another environment than a manifest. The run then
// needs no view for each file, which takes time.
bool MayNameSeveralEnvironments(const FileNames& files,
                                const std::vector<input::DocumentStream*>& streams);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_ENVIRONMENTS_OF_FILES_H_
