#ifndef PORTCULLIS_SERVER_RBAC_WATCH_H_
#define PORTCULLIS_SERVER_RBAC_WATCH_H_

// Keeps the objects of one RBAC kind in a lookup::RbacIndex. Thread of the loop only.

#include <functional>
#include <memory>
#include <vector>

#include "kube/informer.h"
#include "lookup/cache.h"
#include "lookup/look_ups.h"
#include "lookup/rbac_index.h"

namespace portcullis::server {

class RbacWatch {
 public:
  // Runs when the kind becomes readable or unreadable, and when a cluster-wide object has changed.
  // A change of a Role or RoleBinding goes only to the index, so nothing is loaded again for it.
  using Publish = std::function<void(std::shared_ptr<const lookup::CachedKind>)>;

  // `client` and `complaints` are borrowed.
  RbacWatch(kube::ApiClient& client, telemetry::Complaints& complaints,
            lookup::ClusterResource resource, std::shared_ptr<lookup::RbacIndex> index,
            Publish publish);

  const kube::Reflector& reflector() const { return informer_; }

 private:
  struct Stored {
    lookup::RbacEntryPtr entry;
    // Only of a ClusterRole that allows lookups (lookup/role_look_ups.h).
    std::shared_ptr<const lookup::CachedObject> object;
    bool operator==(const Stored&) const = default;
  };

  Stored Store(const doc::Value& object, const Stored* previous) const;
  void OnChanged();

  const lookup::ClusterResource resource_;
  const std::shared_ptr<lookup::RbacIndex> index_;
  const Publish publish_;
  std::vector<lookup::RbacIndex::Change> changes_;  // that the index does not have yet
  std::shared_ptr<const lookup::CachedKind> published_;
  kube::Informer<Stored> informer_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_RBAC_WATCH_H_
