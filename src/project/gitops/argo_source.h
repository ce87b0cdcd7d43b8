#ifndef PORTCULLIS_PROJECT_GITOPS_ARGO_SOURCE_H_
#define PORTCULLIS_PROJECT_GITOPS_ARGO_SOURCE_H_

// How Argo CD reads one source of an Application: which tool it chooses, which files a plain
// directory has, and the build variables in its options. Thread-safe.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::project {

enum class ArgoTool : std::uint8_t { kDirectory, kKustomize, kHelm, kSeveral };

// The field `helm`, `kustomize` or `directory` decides. Without one, a kustomization in the
// directory wins over a chart.
ArgoTool ArgoToolOf(const doc::Value& source, const std::string& directory);

// The manifests and Jsonnet files that kDirectory deploys, as absolute paths.
std::vector<std::string> ArgoFilesIn(const doc::Value& source, const std::string& directory);

// The source with `$ARGOCD_APP_NAME` and the like substituted wherever Argo CD does that. Nothing
// if it uses the revision, which only Argo CD knows.
std::optional<doc::Value> WithArgoVariables(const doc::Value& application, const doc::Value& source,
                                            base::Arena& arena);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_ARGO_SOURCE_H_
