#ifndef PORTCULLIS_PROJECT_GITOPS_OVERLAY_H_
#define PORTCULLIS_PROJECT_GITOPS_OVERLAY_H_

// Builds manifests with the changes that a Flux or Argo CD object adds to them. `edits` is a JSON
// object with fields of a kustomization. The checkout is never written to. Thread-safe.

#include <span>
#include <string>
#include <string_view>

#include "doc/value.h"
#include "project/render.h"

namespace portcullis::project {

// The kustomization of a directory; null if it has none.
base::Result<doc::Value> ReadKustomizationIn(const std::string& directory, base::Arena& arena);

// Like Flux and Argo CD, this edits the directory's own kustomization, or generates one. Building
// on top of it instead would apply patches, images and prefixes in a different order.
base::Result<std::string> BuildWithEdits(const std::string& directory, const std::string& edits,
                                         std::span<const std::string> flags);

// Applies a post-renderer to Helm's output. As in Helm 3, hooks are left unchanged.
base::Result<std::string> PostRender(std::string_view manifests, const std::string& edits);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_OVERLAY_H_
