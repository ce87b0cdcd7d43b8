#ifndef PORTCULLIS_BASELINE_SECRET_PATCHES_H_
#define PORTCULLIS_BASELINE_SECRET_PATCHES_H_

// Keeps the values that a patch may write into a Secret out of a baseline's digests. A target such
// as `{name: database}` does not say which kind it selects, so whatever its patch puts into `data`
// or `stringData` is masked, unless the kustomization's files show that it selects a ConfigMap. The
// rest of the patch always counts. Not thread-safe.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/arena.h"
#include "project/graph/graph.h"

namespace portcullis::baseline {

class SecretPatches {
 public:
  // `text` is a patch file of a kustomization in `graph`, or any YAML with inline patches. A
  // template is returned unchanged.
  std::string Hide(const std::string& text, project::Graph& graph);
  // Masks the values that are left in `hidden`, the result of Hide for `text`, because they stand
  // in a template.
  std::string HideInTemplates(const std::string& text, std::string hidden, project::Graph& graph);

  // Returns the patches whose data Hide masks although they select only ConfigMaps. They are those
  // of `edits`, or else those of the kustomization in `directory`, with its components.
  std::vector<std::string> ConfigMapPatches(project::Graph& graph, const std::string& directory,
                                            const std::string& edits);

  // Returns true if, since the last call, data was masked that may well be that of a ConfigMap.
  bool TakeUnknownTargets();

 private:
  // A patch file does not show its target, so this asks the kustomizations. Returns null unless the
  // target may be a Secret.
  doc::Value TargetOfFile(const std::string& text, project::Graph& graph);

  base::Arena arena_;
  std::set<std::string> directories_;          // of the kustomizations that were asked
  std::map<std::string, doc::Value> targets_;  // by the text of the patch file
  // The targets without a kind that were met, and those of them whose kind the files show.
  std::set<std::string> vague_targets_;
  std::set<std::string> resolved_targets_;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_SECRET_PATCHES_H_
