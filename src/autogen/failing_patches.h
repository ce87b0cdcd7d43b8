#ifndef PORTCULLIS_AUTOGEN_FAILING_PATCHES_H_
#define PORTCULLIS_AUTOGEN_FAILING_PATCHES_H_

// Finds the JSON Patches of a MutatingAdmissionPolicy that a version of Kubernetes compiles
// but cannot apply, so that it denies the request (docs/spec/kubernetes-admission.md 3.5).
//
// From 1.37 on, CEL sees built-in objects as Go values, and a patch cannot hold a list, map or
// object that is copied from one. For `object`, that begins as soon as any policy in the cluster
// has evaluated a match condition, so a policy without conditions is not safe either. Thread-safe.

#include <cstdint>
#include <string>
#include <vector>

#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::autogen {

struct FailingPatch {
  doc::Path path;              // the path of the expression in the policy
  std::uint32_t position = 0;  // the offset of the patch's `value` in it, in code points
  std::string problem;
  std::string hint;
};

// `spec` is that of a MutatingAdmissionPolicy, and `kubernetes` is a minor version.
std::vector<FailingPatch> FindFailingPatches(const doc::Value& spec, int kubernetes);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_FAILING_PATCHES_H_
