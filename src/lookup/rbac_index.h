#ifndef PORTCULLIS_LOOKUP_RBAC_INDEX_H_
#define PORTCULLIS_LOOKUP_RBAC_INDEX_H_

// An index of the parts of a cluster's RBAC objects that policies need (docs/spec/cli-and-server.md
// 3.3). There can be tens of thousands of objects, so the index is changed in place instead of
// being copied. It is thread-safe.

#include <cstddef>
#include <memory>
#include <set>
#include <shared_mutex>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "apiserver/rbac.h"
#include "doc/value.h"
#include "lookup/cache.h"
#include "provider/providers.h"

namespace portcullis::lookup {

// A Role or ClusterRole. Its rules stay unparsed, because they are needed only when no access
// review can be sent. For an aggregated ClusterRole, the cluster has already filled in the rules.
struct StoredRole {
  std::string ns;  // empty for a ClusterRole
  std::string name;
  std::string rules;  // JSON
  bool operator==(const StoredRole&) const = default;
};
using RbacEntry = std::variant<StoredRole, apiserver::RbacBinding>;
using RbacEntryPtr = std::shared_ptr<const RbacEntry>;

// Converts an RBAC object into an index entry. `kind` is one of the four RBAC kinds, and is passed
// separately because the items of a list have no `kind` field.
RbacEntry RbacEntryOf(std::string_view kind, const doc::Value& object);

class RbacIndex {
 public:
  struct Change {
    RbacEntryPtr before;  // null if the object is new
    RbacEntryPtr after;   // null if the object was deleted
  };
  // Applies the changes atomically, so that readers see all of them or none.
  void Apply(std::span<const Change> changes);

  // Returns an authorizer that always answers from the current content of `index`.
  static std::shared_ptr<const provider::Authorizer> AuthorizerOf(
      std::shared_ptr<const RbacIndex> index);

  // Returns a hash of the rules that ClusterRoleBindings grant to the service accounts of the
  // namespace `ns`.
  std::size_t DigestOfGrantsTo(const std::string& ns) const;

 private:
  class Reader;

  // For a binding, the key is a subject's kind, namespace and name, followed by the only namespace
  // in which the binding counts, if there is one. For a role, the key has only the role's namespace
  // and name.
  using Key = std::tuple<std::string_view, std::string_view, std::string_view, std::string_view>;
  // A role, or one subject of a binding.
  struct Item {
    RbacEntryPtr entry;
    const apiserver::RbacSubject* subject = nullptr;  // points into `entry`
    Key key() const;
  };
  struct ByKey {
    using is_transparent = void;
    bool operator()(const Item& a, const Item& b) const;
    bool operator()(const Item& a, const Key& b) const { return a.key() < b; }
    bool operator()(const Key& a, const Item& b) const { return a < b.key(); }
  };
  static std::vector<Item> ItemsOf(const RbacEntryPtr& entry);

  mutable std::shared_mutex mutex_;
  std::set<Item, ByKey> items_;
};

// Detects changes to the installation's own RBAC grants, so that a controller knows when to check
// its permissions again. The class is not thread-safe.
class OwnGrants {
 public:
  // `ns` is the namespace of the installation's service accounts.
  explicit OwnGrants(std::string ns) : ns_(std::move(ns)) {}
  // Returns true if the cluster-wide roles of those service accounts have changed since the last
  // call.
  bool HaveChanged(const Cache& cache);

 private:
  const std::string ns_;
  std::size_t digest_ = 0;
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_RBAC_INDEX_H_
