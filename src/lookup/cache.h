#ifndef PORTCULLIS_LOOKUP_CACHE_H_
#define PORTCULLIS_LOOKUP_CACHE_H_

// The cache of watched objects that policies read. These objects change more often than policies
// do, so successive versions of the cache share all unchanged objects and kinds. A cache never
// changes once it has been shared, apart from its RbacIndex.

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "provider/providers.h"

namespace portcullis::lookup {

struct AllowedLookUp;
class RbacIndex;

struct CachedObject {
  std::string ns;  // empty for a cluster-scoped object
  std::string name;
  doc::Value value;  // allocated in `memory`
  base::Arena memory;
};

// The objects of one resource in one version.
struct CachedKind {
  std::string group;
  std::string version;
  std::string resource;    // such as "deployments"
  std::string kind;        // such as "Deployment"
  std::string ns;          // the only watched namespace, or empty for all
  bool is_synced = false;  // `objects` has been listed
  // True if the objects do not fit into the cache. Every read then goes to the API server.
  bool is_too_large = false;
  // The scope according to API discovery, since the snapshot may not know the kind.
  std::optional<bool> is_namespaced;
  std::string problem;                                       // why the last list or watch failed
  std::vector<std::shared_ptr<const CachedObject>> objects;  // sorted by namespace and name
  // The index that the four RBAC kinds share. For these kinds, `objects` has only the ClusterRoles
  // that role_look_ups.h needs.
  std::shared_ptr<const RbacIndex> rbac;

  const CachedObject* Find(std::string_view in, std::string_view name) const;
};
using CachedKinds = std::vector<std::shared_ptr<const CachedKind>>;

struct Cache {
  CachedKinds params;  // The kinds that policies use as parameters, in the order of WantedObjects.
  // The kinds that policies look up, in the order of WantedObjects, followed by Namespaces and the
  // RBAC kinds.
  CachedKinds look_ups;
  std::shared_ptr<const provider::Authorizer> roles;  // null if the cluster has no RBAC
  std::string roles_problem;                          // why the RBAC objects are not known
  // The resources that cluster-wide policies may look up: the entries of --look-up, plus those that
  // ClusterRoles add (role_look_ups.h). If this is null, only --look-up applies.
  std::shared_ptr<const std::vector<AllowedLookUp>> allowed;

  // Returns the cached kind that covers the resource in `ns`, or null if there is none or it has
  // not been listed yet.
  const CachedKind* Find(const provider::ResourceName& resource, std::string_view ns) const;
  // Sets `roles` from `look_ups`. The pointer stays that of `previous` until a ClusterRole or
  // ClusterRoleBinding changes, so controllers can tell when to check their permissions again.
  void IndexRoles(const Cache* previous);
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_CACHE_H_
