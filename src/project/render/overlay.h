#ifndef PORTCULLIS_PROJECT_RENDER_OVERLAY_H_
#define PORTCULLIS_PROJECT_RENDER_OVERLAY_H_

// Builds manifests with the changes that a Flux or Argo CD object adds to them. `edits` is a JSON
// object with fields of a kustomization. The checkout is never written to. Thread-safe.

#include <span>
#include <string>
#include <string_view>

#include "doc/value.h"
#include "project/render/render.h"

namespace portcullis::project {

// Members of `edits` that say how to apply the others. With the first, an image changes only the
// fields that it sets in the entry of that name. With the second, missing components are left out.
inline constexpr std::string_view kMergedImages = "mergeImages";
inline constexpr std::string_view kOptionalComponents = "ignoreMissingComponents";

bool HasKustomization(const std::string& directory);
// The kustomization of a directory; null if it has none.
base::Result<doc::Value> ReadKustomizationIn(const std::string& directory, base::Arena& arena);

// Like Flux and Argo CD, this edits the directory's own kustomization, or generates one. Building
// on top of it instead would apply patches, images and prefixes in a different order.
base::Result<std::string> BuildWithEdits(const std::string& directory, const std::string& edits,
                                         std::span<const std::string> flags);

// Applies a post-renderer to Helm's output. Hooks are left unchanged unless `with_hooks`.
base::Result<std::string> PostRender(std::string_view manifests, const std::string& edits,
                                     bool with_hooks = false);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_OVERLAY_H_
