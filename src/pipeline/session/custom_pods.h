#ifndef PORTCULLIS_PIPELINE_SESSION_CUSTOM_PODS_H_
#define PORTCULLIS_PIPELINE_SESSION_CUSTOM_PODS_H_

// Custom resources from which a controller creates Pods, such as an Argo Rollout or Workflow. A
// cluster checks those Pods, but a run on files never sees them. Pure functions.

#include "doc/value.h"
#include "engine/manifest.h"
#include "engine/policy_set.h"
#include "input/document.h"

namespace portcullis::pipeline {

// Whether a list `containers` or a `securityContext` lies anywhere in the spec.
bool HasPodTemplate(const doc::Value& spec);
// The same, or a single container, or another setting that only makes sense for a Pod.
bool DescribesPods(const doc::Value& spec);

// Whether a validating policy names Pods, and does not name the kind of this object too.
bool EscapesPodPolicy(const input::Document& object, const engine::ManifestResult& result,
                      const engine::PolicySet& policies);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_CUSTOM_PODS_H_
