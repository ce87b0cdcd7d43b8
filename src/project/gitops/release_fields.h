#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_FIELDS_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_FIELDS_H_

// Knows what the fields of a release mean for rendering. A release is a Flux or Argo CD object that
// deploys other objects, such as a HelmRelease or an Application.
//
// A field is "modelled" if Portcullis applies it when rendering, like `spec.patches`. It is
// "irrelevant" if it does not affect the deployed objects, like `spec.interval`. A release with any
// other field is reported as not fully checked (docs/gitops.md). All functions are pure.

#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "project/graph/fields.h"

namespace portcullis::project {

// Returns the first field of a release or Flux source that is neither modelled nor irrelevant, such
// as `spec.source.plugin`. Returns an empty string if there is none, or if the kind is unknown.
std::string UnmodelledField(const doc::Value& object);

// Returns true if a patch at this JSON pointer may change what an object of this kind deploys.
// Returns false for an unknown kind.
bool IsRelevantField(std::string_view kind, std::string_view pointer);

// Translates the fields with which Flux changes manifests, such as `patches` and `images`, into a
// kustomization in JSON. `spec` is the spec of a Flux Kustomization, or the `kustomize` field of a
// post-renderer. Returns an empty string if it changes nothing.
std::string FluxEdits(const doc::Value& spec);
// Returns a kustomization in JSON for each post-renderer in a HelmRelease's `spec`, followed by one
// for its `commonMetadata`. Steps that change nothing are left out.
std::vector<std::string> PostRendererEdits(const doc::Value& spec);
// Returns the sources in an Application's `spec`: its `source`, its `sources`, or the `drySource`
// of its hydrator.
std::vector<doc::Value> ArgoSources(const doc::Value& spec);
// Translates `options`, the `kustomize` field of an Application's source, into a kustomization in
// JSON. Returns an empty string if it changes nothing. If a value cannot be translated,
// `unsupported` is set to the name of its field.
std::string ArgoEdits(const doc::Value& options, std::string& unsupported);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASE_FIELDS_H_
