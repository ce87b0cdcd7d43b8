#ifndef PORTCULLIS_BACKGROUND_CLUSTER_DEFINITIONS_H_
#define PORTCULLIS_BACKGROUND_CLUSTER_DEFINITIONS_H_

// Tells whether an object was deleted for its own sake or with its CRD. Uninstalling an operator
// deletes all policies or triggers of a kind, and that must not delete what they have generated.

#include <cstdint>
#include <string>

#include "background/cluster/cluster_client.h"

namespace portcullis::background {

// The state of one CustomResourceDefinition.
struct Definition {
  bool exists = false;
  bool is_terminating = false;
  // The creationTimestamp, in Unix seconds.
  std::int64_t created = 0;

  // `name` is an ApiResource::name. It blocks on the API server, so call it from a job.
  static base::Result<Definition> Read(ClusterClient& client, const std::string& name);
  // Returns whether the CRD is being deleted, or has been deleted since this time in Unix seconds.
  bool WasDeletedSince(std::int64_t seconds) const {
    return !exists || is_terminating || created > seconds;
  }
};

// Returns whether the resource is part of Kubernetes, and so has no CRD.
bool IsBuiltIn(const ApiResource& resource);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_CLUSTER_DEFINITIONS_H_
