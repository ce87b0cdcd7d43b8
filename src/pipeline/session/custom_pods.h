#ifndef PORTCULLIS_PIPELINE_SESSION_CUSTOM_PODS_H_
#define PORTCULLIS_PIPELINE_SESSION_CUSTOM_PODS_H_

// Recognizes custom resources from which a controller creates Pods, such as an Argo Rollout or
// Workflow. A cluster checks those Pods, but a run on files never sees them. The functions have no
// side effects.

#include "doc/value.h"
#include "engine/manifest.h"
#include "engine/policy_set.h"
#include "input/document.h"

namespace portcullis::pipeline {

// Returns true if the spec has a Pod template, a single container, or another setting that only
// makes sense for a Pod.
bool DescribesPods(const doc::Value& spec);

// Returns true if some validating policy matches Pods but not the kind of this object.
bool EscapesPodPolicy(const input::Document& object, const engine::ManifestResult& result,
                      const engine::PolicySet& policies);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_CUSTOM_PODS_H_
