#ifndef PORTCULLIS_AUTOGEN_DEBUG_CONTAINER_READS_H_
#define PORTCULLIS_AUTOGEN_DEBUG_CONTAINER_READS_H_

// Works out from the syntax trees of a validating CEL policy what it asks of a debug container,
// which is an item of a Pod's `ephemeralContainers`. The function is pure.

#include "doc/value.h"

namespace portcullis::autogen {

struct DebugContainerReads {
  // True if a variable, a match condition or a validation reads the debug containers.
  bool reads = false;
  // True if a validation can fail because such a container lacks a field that Kubernetes forbids
  // there, such as a probe or a resource limit. A validation that forbids those fields cannot.
  bool demands_forbidden_field = false;
};

DebugContainerReads FindDebugContainerReads(const doc::Value& spec);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_DEBUG_CONTAINER_READS_H_
