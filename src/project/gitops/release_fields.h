#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_FIELDS_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_FIELDS_H_

// Lists the fields of Flux and Argo CD releases that Portcullis knows. A known field is either
// modelled, which means that rendering applies it, or irrelevant to the deployed objects, like
// `spec.interval`. Any other field makes the release unchecked (docs/gitops.md). Pure functions.

#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "project/graph/fields.h"

namespace portcullis::project {

// The first field of a release, or of a Flux source, that is neither modelled nor irrelevant, as in
// `spec.source.plugin`. Empty if there is none, or if the kind has no list of fields.
std::string UnmodelledField(const doc::Value& object);

// Whether a patch at this JSON pointer may change what an object of this kind deploys. False for a
// kind whose fields are not listed here.
bool IsRelevantField(std::string_view kind, std::string_view pointer);

// A release can change its manifests, for example with `patches` or `images`. The functions named
// Edits translate those fields into a kustomization in JSON, for render/overlay.h. The result is
// empty if the release changes nothing.
//
// `spec` is that of a Flux Kustomization, or a post-renderer's `kustomize`.
std::string FluxEdits(const doc::Value& spec);
// The post-renderers of a HelmRelease, followed by its `commonMetadata`.
std::vector<std::string> PostRendererEdits(const doc::Value& spec);
// The `source` or `sources` in the spec of an Application.
std::vector<doc::Value> ArgoSources(const doc::Value& spec);
// `options` is the `kustomize` of an Application. `unsupported` receives a modelled field
// whose value cannot be applied.
std::string ArgoEdits(const doc::Value& options, std::string& unsupported);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASE_FIELDS_H_
