#ifndef PORTCULLIS_BASELINE_SECRET_PATCHES_H_
#define PORTCULLIS_BASELINE_SECRET_PATCHES_H_

// Keeps the values that a patch may write into a Secret out of a baseline's digests. A target such
// as `{name: database}` does not say which kind it selects. So whatever its patch puts into `data`
// or `stringData` is masked, unless the kustomization's files show that it selects a ConfigMap. The
// rest of the patch is always hashed. Not thread-safe.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/arena.h"
#include "project/graph/graph.h"

namespace portcullis::baseline {

class SecretPatches {
 public:
  // Masks the values that the text's patches may write into Secrets. `text` is a patch file of a
  // kustomization in `graph`, or any YAML with inline patches. A template is returned unchanged.
  std::string Hide(const std::string& text, project::Graph& graph);
  // Masks the values that Hide has left because they are in a template. `hidden` is the result of
  // Hide for `text`.
  std::string HideInTemplates(const std::string& text, std::string hidden, project::Graph& graph);

  // Returns the patches whose data Hide masks although they select only ConfigMaps. It searches
  // `edits` or, if that is empty, the kustomization in `directory`, including components.
  std::vector<std::string> ConfigMapPatches(project::Graph& graph, const std::string& directory,
                                            const std::string& edits);

  // Returns true if, since the last call, a patch's data was masked although its target may be a
  // ConfigMap.
  bool TakeUnknownTargets();

 private:
  // Returns the target of the patch file with this text, if the target may be a Secret, and
  // otherwise null. A patch file does not contain its target, so this looks in the kustomizations.
  doc::Value TargetOfFile(const std::string& text, project::Graph& graph);

  base::Arena arena_;
  std::set<std::string> directories_;          // the kustomizations that were already searched
  std::map<std::string, doc::Value> targets_;  // keyed by the text of the patch file
  // These sets hold the patch targets seen so far that name no kind, and the targets whose kind
  // could be worked out from the kustomization's files.
  std::set<std::string> vague_targets_;
  std::set<std::string> resolved_targets_;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_SECRET_PATCHES_H_
