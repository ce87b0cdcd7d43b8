#ifndef PORTCULLIS_SERVER_RBAC_WATCH_H_
#define PORTCULLIS_SERVER_RBAC_WATCH_H_

// Watches one RBAC kind and keeps its objects in a lookup::RbacIndex. Use this class only on the
// event loop's thread.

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
  // This callback runs when the kind becomes readable or unreadable, and when a cluster-wide object
  // has changed. A change to a Role or RoleBinding only updates the index, so it causes no reload.
  using Publish = std::function<void(std::shared_ptr<const lookup::CachedKind>)>;

  // `client` and `complaints` must outlive this object.
  RbacWatch(kube::ApiClient& client, telemetry::Complaints& complaints,
            lookup::ClusterResource resource, std::shared_ptr<lookup::RbacIndex> index,
            Publish publish);

  const kube::Reflector& reflector() const { return informer_; }

 private:
  struct Stored {
    lookup::RbacEntryPtr entry;
    // The whole object. It is set only for a ClusterRole that allows lookups
    // (lookup/role_look_ups.h).
    std::shared_ptr<const lookup::CachedObject> object;
    bool operator==(const Stored&) const = default;
  };

  Stored Store(const doc::Value& object, const Stored* previous) const;
  void OnChanged();

  const lookup::ClusterResource resource_;
  const std::shared_ptr<lookup::RbacIndex> index_;
  const Publish publish_;
  std::vector<lookup::RbacIndex::Change> changes_;  // the changes that the index does not have yet
  std::shared_ptr<const lookup::CachedKind> published_;
  kube::Informer<Stored> informer_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_RBAC_WATCH_H_
