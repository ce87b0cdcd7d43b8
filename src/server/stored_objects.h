#ifndef PORTCULLIS_SERVER_STORED_OBJECTS_H_
#define PORTCULLIS_SERVER_STORED_OBJECTS_H_

// What informers keep of the objects of a cluster. Pure functions.

#include <memory>
#include <string>

#include "base/byte_budget.h"
#include "controllers/loaded_state.h"
#include "kube/informer.h"
#include "lookup/cache.h"
#include "lookup/look_ups.h"

namespace portcullis::server {

struct StoredDocument {
  std::shared_ptr<const controllers::ClusterObject> object;  // null: it is not needed
  std::string status;                                        // JSON
  bool defines_policies = false;  // an established CRD of a kind that is evaluated
  std::string why_outdated = {};  // of such a CRD: the fields that it drops or refuses
};
using DocumentInformer = kube::Informer<StoredDocument>;
using DataInformer = kube::Informer<std::shared_ptr<const lookup::CachedObject>>;

// Of a policy or a CRD. A change of status alone keeps the instance in `previous`.
StoredDocument StoreDocument(const lookup::ClusterResource& resource, const doc::Value& object,
                             const StoredDocument* previous);

// Of an object that policies read. Unless `whole`, the metadata has only names and labels.
// Null if there is a `budget` and it has no room. The object keeps its share until it is destroyed.
std::shared_ptr<const lookup::CachedObject> StoreData(
    const lookup::ClusterResource& resource, bool whole,
    const std::shared_ptr<base::ByteBudget>& budget, const doc::Value& object,
    const std::shared_ptr<const lookup::CachedObject>* previous);

// What the informer has now; it may be null.
std::shared_ptr<lookup::CachedKind> CachedKindOf(const lookup::ClusterResource& resource,
                                                 const DataInformer* informer);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_STORED_OBJECTS_H_
