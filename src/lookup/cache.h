#ifndef PORTCULLIS_LOOKUP_CACHE_H_
#define PORTCULLIS_LOOKUP_CACHE_H_

// The watched objects that policies read. They change more often than policies do, so each object
// and each unchanged kind is shared between states. Immutable once shared, apart from the
// RbacIndex.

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
  std::string ns;  // empty: cluster-scoped
  std::string name;
  doc::Value value;  // in `memory`
  base::Arena memory;
};

// The objects of one resource in one version.
struct CachedKind {
  std::string group;
  std::string version;
  std::string resource;               // "deployments"
  std::string kind;                   // "Deployment"
  std::string ns;                     // the only namespace that is watched; empty: all
  bool is_synced = false;             // `objects` has been listed
  bool is_too_large = false;          // for the cache: every read goes to the API server
  std::optional<bool> is_namespaced;  // from discovery, for a kind that the snapshot may not know
  std::string problem;                // why the last list or watch failed
  std::vector<std::shared_ptr<const CachedObject>> objects;  // by namespace and name
  // The four RBAC kinds share this. Their `objects` are only the ClusterRoles of role_look_ups.h.
  std::shared_ptr<const RbacIndex> rbac;

  const CachedObject* Find(std::string_view in, std::string_view name) const;
};
using CachedKinds = std::vector<std::shared_ptr<const CachedKind>>;

struct Cache {
  CachedKinds params;    // in the order of WantedObjects
  CachedKinds look_ups;  // the same, followed by Namespaces and RBAC objects
  std::shared_ptr<const provider::Authorizer> roles;  // null: the cluster has no RBAC
  std::string roles_problem;                          // why they are not known
  // What cluster-wide policies may look up: --look-up, and what roles add. Null: only the former.
  std::shared_ptr<const std::vector<AllowedLookUp>> allowed;

  // The synced objects of the resource in `ns`, or null.
  const CachedKind* Find(const provider::ResourceName& resource, std::string_view ns) const;
  // Sets `roles` from `look_ups`. The pointer stays that of `previous` until a ClusterRole or
  // ClusterRoleBinding changes, so controllers can tell when to check their permissions again.
  void IndexRoles(const Cache* previous);
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_CACHE_H_
