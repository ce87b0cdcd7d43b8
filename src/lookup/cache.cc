// Finds objects in the watch cache that policies read, and sets up the authorizer that answers from
// the cached RBAC objects.

#include "lookup/cache.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "lookup/rbac_index.h"

namespace portcullis::lookup {
namespace {

// Returns those of `kinds` that are in the RBAC API group.
CachedKinds RoleKinds(CachedKinds kinds) {
  std::erase_if(kinds, [](const auto& kind) { return kind->group != "rbac.authorization.k8s.io"; });
  return kinds;
}

}  // namespace

const CachedObject* CachedKind::Find(std::string_view in, std::string_view name) const {
  const std::pair wanted(in, name);
  const auto key = [](const std::shared_ptr<const CachedObject>& object) {
    return std::pair<std::string_view, std::string_view>(object->ns, object->name);
  };
  const auto it = std::ranges::lower_bound(objects, wanted, std::less<>(), key);
  return it != objects.end() && key(*it) == wanted ? it->get() : nullptr;
}

const CachedKind* Cache::Find(const provider::ResourceName& resource, std::string_view ns) const {
  for (const auto& kind : look_ups) {
    if (kind->is_synced && kind->resource == resource.resource && kind->group == resource.group &&
        kind->version == resource.version && (kind->ns.empty() || kind->ns == ns)) {
      return kind.get();
    }
  }
  return nullptr;
}

void Cache::IndexRoles(const Cache* previous) {
  const CachedKinds kinds = RoleKinds(look_ups);
  if (kinds.empty()) return;
  for (const auto& kind : kinds) {
    if (!kind->is_synced) roles_problem = kind->resource + " cannot be listed: " + kind->problem;
  }
  if (previous != nullptr && kinds == RoleKinds(previous->look_ups)) {
    roles = previous->roles;
    return;
  }
  const auto indexed =
      std::ranges::find_if(kinds, [](const auto& kind) { return kind->rbac != nullptr; });
  if (indexed != kinds.end()) roles = RbacIndex::AuthorizerOf((*indexed)->rbac);
}

}  // namespace portcullis::lookup
