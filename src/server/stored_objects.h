#ifndef PORTCULLIS_SERVER_STORED_OBJECTS_H_
#define PORTCULLIS_SERVER_STORED_OBJECTS_H_

// Converts the objects of a cluster into the form that informers cache. The functions have no side
// effects.

#include <memory>
#include <string>

#include "base/byte_budget.h"
#include "controllers/loaded_state.h"
#include "kube/informer.h"
#include "lookup/cache.h"
#include "lookup/look_ups.h"

namespace portcullis::server {

struct StoredDocument {
  std::shared_ptr<const controllers::ClusterObject> object;  // null if the object is not needed
  std::string status;                                        // JSON
  bool defines_policies = false;  // True for an established CRD of a policy kind that we evaluate.
  // For a CRD of a policy kind, this names the fields that the CRD drops or rejects.
  std::string why_outdated = {};
};
using DocumentInformer = kube::Informer<StoredDocument>;
using DataInformer = kube::Informer<std::shared_ptr<const lookup::CachedObject>>;

// Returns the cached form of a policy or a CRD. If only the status has changed, the result shares
// its `object` with `previous`.
StoredDocument StoreDocument(const lookup::ClusterResource& resource, const doc::Value& object,
                             const StoredDocument* previous);

// Returns the cached form of an object that policies read. Unless `whole` is set, the metadata
// keeps only names and labels. If `budget` is given, the object is charged to it until it is
// destroyed, and the result is null if there is no room.
std::shared_ptr<const lookup::CachedObject> StoreData(
    const lookup::ClusterResource& resource, bool whole,
    const std::shared_ptr<base::ByteBudget>& budget, const doc::Value& object,
    const std::shared_ptr<const lookup::CachedObject>* previous);

// Returns a snapshot of the informer's current objects. If `informer` is null, the result has no
// objects.
std::shared_ptr<lookup::CachedKind> CachedKindOf(const lookup::ClusterResource& resource,
                                                 const DataInformer* informer);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_STORED_OBJECTS_H_
