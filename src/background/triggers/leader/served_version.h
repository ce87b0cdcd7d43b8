#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_SERVED_VERSION_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_SERVED_VERSION_H_

// Keeps a watch on an API version that the cluster serves.

#include "background/cluster/api_resources.h"
#include "kube/informer.h"

namespace portcullis::background {

// If `served` has `resource` in another version, changes `resource` and its informer to that one.
template <typename Item>
void FollowServedVersion(const ApiResources& served, ResourcePtr& resource,
                         kube::Informer<Item>& informer) {
  const ResourcePtr current = served.Served(*resource);
  if (current == nullptr || current->version == resource->version) return;
  resource = current;
  informer.Move(current->Path());
}

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_SERVED_VERSION_H_
