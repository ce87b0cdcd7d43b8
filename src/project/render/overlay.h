#ifndef PORTCULLIS_PROJECT_RENDER_OVERLAY_H_
#define PORTCULLIS_PROJECT_RENDER_OVERLAY_H_

// Runs Kustomize with the changes that a Flux or Argo CD object adds to its manifests. `edits`
// holds those changes as a kustomization in JSON, such as `{"namespace": "prod"}`. The build runs
// in a temporary copy, so the checkout is never written to. Thread-safe.

#include <span>
#include <string>
#include <string_view>

#include "project/graph/graph.h"
#include "project/render/render.h"

namespace portcullis::project {

// Builds `directory`, passing `flags` to Kustomize, and returns the YAML. As Flux and Argo CD do,
// it merges `edits` into the directory's own kustomization, or generates one. A separate overlay
// would apply patches, images and prefixes in a different order.
base::Result<std::string> BuildWithEdits(Graph& graph, const std::string& directory,
                                         const std::string& edits,
                                         std::span<const std::string> flags);

// Applies `edits` to Helm's output, as a HelmRelease's post-renderer does, and returns the YAML.
// Helm hooks are left unchanged unless `with_hooks` is set.
base::Result<std::string> PostRender(Graph& graph, std::string_view manifests,
                                     const std::string& edits, bool with_hooks = false);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_OVERLAY_H_
