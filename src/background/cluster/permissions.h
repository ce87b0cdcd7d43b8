#ifndef PORTCULLIS_BACKGROUND_CLUSTER_PERMISSIONS_H_
#define PORTCULLIS_BACKGROUND_CLUSTER_PERMISSIONS_H_

// Asks the API server what RBAC allows. Blocks.

#include <string_view>
#include <vector>

#include "background/cluster/cluster_client.h"

namespace portcullis::background {

// Whether `user` may use the verb in the namespace. An empty `user` is this process.
base::Result<bool> IsAllowed(ClusterClient& client, std::string_view user, std::string_view verb,
                             const ObjectRef& object);

// The resources that this process may list, watch and delete in all namespaces, in their preferred
// versions.
base::Result<std::vector<ResourcePtr>> DeletableResources(ClusterClient& client);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_CLUSTER_PERMISSIONS_H_
