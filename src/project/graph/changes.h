#ifndef PORTCULLIS_PROJECT_GRAPH_CHANGES_H_
#define PORTCULLIS_PROJECT_GRAPH_CHANGES_H_

// Collects the patches and other changes of a kustomization that the run does not build. Users can
// accept such an unchecked kustomization in a baseline (the committed file of accepted findings).
// The baseline stores a digest of these texts, so the kustomization is reported again when they
// change. Thread-safe.

#include <set>
#include <string>
#include <vector>

#include "doc/value.h"
#include "project/graph/graph.h"
#include "project/graph/kustomization.h"

namespace portcullis::project {

// Returns the fields, patches, generator data and URLs of the kustomization and its components, as
// texts. It leaves out `resources`, which are checked as plain files, the versions in charts and
// URLs, the files of Secret generators, and patches that target Secrets.
std::vector<std::string> ChangesIn(Graph& graph, const Kustomization& kustomization);

// Returns the texts that older Portcullis versions hashed instead of ChangesIn. They are needed to
// match entries of baseline format 3.
std::vector<std::string> FormerChangesIn(const Kustomization& kustomization);

// Returns the text of the kustomization without the patches that may set the values of a Secret.
// Also removes the files of those patches from `files`.
std::string WithoutSecretPatches(const Kustomization& kustomization, std::set<std::string>& files);

// Returns true if a patch's `target` may select a Secret: its kind is Secret, absent or a pattern.
bool MaySelectSecrets(const doc::Value& target);

// Returns true if an item of `patches`, in a kustomization or a Flux or Argo CD object, targets
// only Secrets. Stored digests leave out all of such a patch.
inline bool PatchesSecret(const doc::Value& patch) {
  const doc::Value* target = patch.Find("target");
  return target != nullptr && target->StringAt("kind") == "Secret";
}

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_CHANGES_H_
