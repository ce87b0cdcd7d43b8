#ifndef PORTCULLIS_PROJECT_GRAPH_CHANGES_H_
#define PORTCULLIS_PROJECT_GRAPH_CHANGES_H_

// How a kustomization changes its resources, as texts, for one that is not built. The resources
// themselves are checked as they are written. A baseline keeps a digest of the texts. Thread-safe.

#include <set>
#include <string>
#include <vector>

#include "doc/value.h"
#include "project/graph/graph.h"
#include "project/graph/kustomization.h"

namespace portcullis::project {

// The fields, patches, data and URLs of the kustomization and of its components. They lack the
// versions of charts and in URLs, the files of generated Secrets and the patches for Secrets.
std::vector<std::string> ChangesIn(Graph& graph, const Kustomization& kustomization);

// See OldRecord::unread.
std::vector<std::string> FormerChangesIn(const Kustomization& kustomization);

// The text of the kustomization without the patches that may set the values of a Secret. Removes
// the files of those patches from `files`.
std::string WithoutSecretPatches(const Kustomization& kustomization, std::set<std::string>& files);

// For an item of `patches`, in a kustomization or a release.
inline bool PatchesSecret(const doc::Value& patch) {
  const doc::Value* target = patch.Find("target");
  return target != nullptr && target->StringAt("kind") == "Secret";
}

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_CHANGES_H_
