#ifndef PORTCULLIS_LOOKUP_RBAC_INDEX_H_
#define PORTCULLIS_LOOKUP_RBAC_INDEX_H_

// What is kept of a cluster's RBAC objects (docs/spec/cli-and-server.md 3.3). There can be tens of
// thousands, so the index is changed in place instead of being copied. Thread-safe.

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

// A Role or ClusterRole. Its rules are read only where no access review can be sent, so they stay
// text. Those of an aggregated ClusterRole have been filled in by the cluster.
struct StoredRole {
  std::string ns;  // empty: a ClusterRole
  std::string name;
  std::string rules;  // JSON
  bool operator==(const StoredRole&) const = default;
};
using RbacEntry = std::variant<StoredRole, apiserver::RbacBinding>;
using RbacEntryPtr = std::shared_ptr<const RbacEntry>;

// `kind` is one of the four RBAC kinds; the items of a list do not name theirs.
RbacEntry RbacEntryOf(std::string_view kind, const doc::Value& object);

class RbacIndex {
 public:
  struct Change {
    RbacEntryPtr before;  // null: the object is new
    RbacEntryPtr after;   // null: it was deleted
  };
  // Readers see all of the changes or none.
  void Apply(std::span<const Change> changes);

  // Answers from the index as it is at the time of each call.
  static std::shared_ptr<const provider::Authorizer> AuthorizerOf(
      std::shared_ptr<const RbacIndex> index);

  // Changes with the rules that ClusterRoleBindings give to the service accounts of a namespace.
  std::size_t DigestOfGrantsTo(const std::string& ns) const;

 private:
  class Reader;

  // A subject's kind, namespace and name, and the only namespace in which the binding counts, if
  // there is one. The key of a role has just its namespace and name.
  using Key = std::tuple<std::string_view, std::string_view, std::string_view, std::string_view>;
  // A role, or one subject of a binding.
  struct Item {
    RbacEntryPtr entry;
    const apiserver::RbacSubject* subject = nullptr;  // in `entry`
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

// Tells a controller when to ask about its permissions again. One thread.
class OwnGrants {
 public:
  // `ns` is the namespace of the installation's service accounts.
  explicit OwnGrants(std::string ns) : ns_(std::move(ns)) {}
  // Whether their cluster-wide roles differ from those at the last call.
  bool HaveChanged(const Cache& cache);

 private:
  const std::string ns_;
  std::size_t digest_ = 0;
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_RBAC_INDEX_H_
