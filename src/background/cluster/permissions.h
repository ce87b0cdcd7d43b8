#ifndef PORTCULLIS_BACKGROUND_CLUSTER_PERMISSIONS_H_
#define PORTCULLIS_BACKGROUND_CLUSTER_PERMISSIONS_H_

// These functions ask the API server what RBAC allows, and block until it answers.

#include <string_view>
#include <vector>

#include "background/cluster/cluster_client.h"

namespace portcullis::background {

// Returns true if `user` may use the verb on `object`. An empty `user` means this process.
base::Result<bool> IsAllowed(ClusterClient& client, std::string_view user, std::string_view verb,
                             const ObjectRef& object);

// Returns the resources that this process may list, watch and delete in all namespaces, in their
// preferred versions.
base::Result<std::vector<ResourcePtr>> DeletableResources(ClusterClient& client);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_CLUSTER_PERMISSIONS_H_
