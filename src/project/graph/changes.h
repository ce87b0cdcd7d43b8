#ifndef PORTCULLIS_PROJECT_GRAPH_CHANGES_H_
#define PORTCULLIS_PROJECT_GRAPH_CHANGES_H_

// Collects the patches and other changes of a kustomization that the run does not build. A baseline
// stores their digest, so its entry stops matching when they change. The kustomization's resources
// are not included, because they are checked as plain files. Thread-safe.

#include <set>
#include <string>
#include <vector>

#include "doc/value.h"
#include "project/graph/graph.h"
#include "project/graph/kustomization.h"

namespace portcullis::project {

// Returns the fields, patches, generator data and URLs of the kustomization and its components, as
// texts. It leaves out the versions of charts and URLs, and everything that may hold a Secret's
// values.
std::vector<std::string> ChangesIn(Graph& graph, const Kustomization& kustomization);

// What ChangesIn returned in the first Portcullis release with baseline format 3.
std::vector<std::string> FormerChangesIn(const Kustomization& kustomization);

// The text of the kustomization without the patches that may set the values of a Secret. Removes
// the files of those patches from `files`.
std::string WithoutSecretPatches(const Kustomization& kustomization, std::set<std::string>& files);

// Whether an item of `patches`, in a kustomization or a release, targets Secrets.
inline bool PatchesSecret(const doc::Value& patch) {
  const doc::Value* target = patch.Find("target");
  return target != nullptr && target->StringAt("kind") == "Secret";
}

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_CHANGES_H_
