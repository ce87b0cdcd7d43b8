#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_FIELDS_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_FIELDS_H_

// Every field of a Flux or Argo CD release is either modelled, or known not to change the objects
// that the release deploys. Any other field makes the release unchecked (docs/gitops.md). Pure
// functions.

#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "project/graph/fields.h"

namespace portcullis::project {

// The first field of a release, or of a Flux source, that is neither modelled nor irrelevant, as in
// `spec.source.plugin`. Empty if there is none, or if the kind has no list of fields.
std::string UnmodelledField(const doc::Value& object);

// Whether the kind has a list of fields, and a patch at this JSON pointer may change what it
// deploys.
bool IsRelevantField(std::string_view kind, std::string_view pointer);

// The edits are the fields with which Flux and Argo CD change manifests as those of a
// kustomization, in JSON (render/overlay.h). They are empty if nothing is changed.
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
