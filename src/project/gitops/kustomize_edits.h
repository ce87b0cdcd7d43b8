#ifndef PORTCULLIS_PROJECT_GITOPS_KUSTOMIZE_EDITS_H_
#define PORTCULLIS_PROJECT_GITOPS_KUSTOMIZE_EDITS_H_

// Translates the fields with which Flux and Argo CD change manifests into the fields of a
// kustomization, as JSON (overlay.h). The result is empty if nothing is changed. Pure functions.

#include <string>
#include <vector>

#include "doc/value.h"

namespace portcullis::project {

// `spec` is that of a Flux Kustomization, or a post-renderer's `kustomize`.
std::string FluxEdits(const doc::Value& spec);
// The post-renderers of a HelmRelease, followed by its `commonMetadata`.
std::vector<std::string> PostRendererEdits(const doc::Value& spec);
// The `source` or `sources` in the spec of an Application.
std::vector<doc::Value> ArgoSources(const doc::Value& spec);
// `options` is the `kustomize` of an Application. `unsupported` receives a modelled field
// (release_fields.h) whose value cannot be applied.
std::string ArgoEdits(const doc::Value& options, std::string& unsupported);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_KUSTOMIZE_EDITS_H_
