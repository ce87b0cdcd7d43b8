#ifndef PORTCULLIS_BASELINE_SECRET_PATCHES_H_
#define PORTCULLIS_BASELINE_SECRET_PATCHES_H_

// Keeps the values that a patch may write into a Secret out of a baseline's digests. A target such
// as
// `{name: database}` does not say which kind it selects, so whatever its patch puts into `data` or
// `stringData` is masked. The rest of the patch still counts. Not thread-safe.

#include <set>
#include <string>

#include "project/graph/graph.h"

namespace portcullis::baseline {

class SecretPatches {
 public:
  // `text` is a patch file of a kustomization in `graph`, or any YAML with inline patches.
  std::string Hide(const std::string& text, project::Graph& graph);

 private:
  // A patch file does not show its target, so this asks the kustomizations.
  bool MayPatchSecrets(const std::string& text, project::Graph& graph);

  std::set<std::string> directories_;  // of the kustomizations that were asked
  std::set<std::string> texts_;        // of their patch files whose targets may be Secrets
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_SECRET_PATCHES_H_
