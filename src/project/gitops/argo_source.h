#ifndef PORTCULLIS_PROJECT_GITOPS_ARGO_SOURCE_H_
#define PORTCULLIS_PROJECT_GITOPS_ARGO_SOURCE_H_

// Reproduces how Argo CD reads a source of an Application. In these functions, `source` is
// `spec.source` or an item of `spec.sources`, and `directory` is the absolute local directory that
// its `path` names. Thread-safe.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::project {

// The tool that renders a source. kDirectory means plain manifests. kSeveral means that the source
// has conflicting options for more than one tool.
enum class ArgoTool : std::uint8_t { kDirectory, kKustomize, kHelm, kSeveral };

// Returns the tool that the source's field `helm`, `kustomize` or `directory` selects. Without such
// a field, it looks in the directory for a kustomization, and then for a chart.
ArgoTool ArgoToolOf(const doc::Value& source, const std::string& directory);

// Returns the absolute paths of the manifests and Jsonnet files that a kDirectory source deploys.
// It honours the options `recurse`, `include` and `exclude`.
std::vector<std::string> ArgoFilesIn(const doc::Value& source, const std::string& directory);

// Returns `source` with build variables such as `$ARGOCD_APP_NAME` substituted. Returns nullopt if
// the source uses `$ARGOCD_APP_REVISION`, which only Argo CD knows.
std::optional<doc::Value> WithArgoVariables(const doc::Value& application, const doc::Value& source,
                                            base::Arena& arena);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_ARGO_SOURCE_H_
