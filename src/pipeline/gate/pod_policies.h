#ifndef PORTCULLIS_PIPELINE_GATE_POD_POLICIES_H_
#define PORTCULLIS_PIPELINE_GATE_POD_POLICIES_H_

// Tells whether --check-pods would give a run something to check.

#include <cstdint>

#include "base/arena.h"
#include "engine/policy_set.h"
#include "match/request.h"

namespace portcullis::pipeline {

// Returns true if any policy may match the creation of a Pod.
inline bool HasPolicyForPods(const engine::PolicySet& set) {
  match::AdmissionRequest pod;
  pod.operation = match::Operation::kCreate;
  pod.request_kind = pod.kind = {"", "v1", "Pod"};
  pod.request_resource = pod.resource = {"", "v1", "pods"};
  base::Arena arena;
  base::ArenaVector<std::uint32_t> found{base::ArenaAllocator<std::uint32_t>(arena)};
  for (const engine::PolicySet::Member& family : set.families()) {
    family.index.Find(pod, found);
    if (!found.empty()) return true;
  }
  return false;
}

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_GATE_POD_POLICIES_H_
