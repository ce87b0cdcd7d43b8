#ifndef PORTCULLIS_PROJECT_RENDER_OVERLAY_H_
#define PORTCULLIS_PROJECT_RENDER_OVERLAY_H_

// Builds manifests with the changes that a Flux or Argo CD object adds to them. `edits` is a JSON
// object with fields of a kustomization. The checkout is never written to. Thread-safe.

#include <span>
#include <string>
#include <string_view>

#include "project/graph/graph.h"
#include "project/render/render.h"

namespace portcullis::project {

// Like Flux and Argo CD, this edits the directory's own kustomization, or generates one. Building
// on top of it instead would apply patches, images and prefixes in a different order.
base::Result<std::string> BuildWithEdits(Graph& graph, const std::string& directory,
                                         const std::string& edits,
                                         std::span<const std::string> flags);

// Applies a post-renderer to Helm's output. Hooks are left unchanged unless `with_hooks`.
base::Result<std::string> PostRender(Graph& graph, std::string_view manifests,
                                     const std::string& edits, bool with_hooks = false);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_OVERLAY_H_
