#ifndef PORTCULLIS_MIGRATE_GRANTS_H_
#define PORTCULLIS_MIGRATE_GRANTS_H_

// What RBAC grants to Kyverno's service accounts, and how Portcullis gets the same and no more.
// One thread; Read blocks.

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "apiserver/rbac.h"
#include "migrate/findings.h"
#include "migrate/installation.h"

namespace portcullis::migrate {

struct Access {
  std::string_view verb;
  std::string_view group;
  std::string_view resource;  // may have a subresource
  std::string_view ns = {};   // empty: in all
  std::string_view name = {};
};

// Whether Kyverno's chart grants rules of this API group only for Kyverno's own bookkeeping.
bool IsKyvernosOwnGroup(std::string_view group);

class Grants {
 public:
  // `found` is borrowed, and has an admission controller.
  explicit Grants(const Installation& found) : found_(found) {}
  base::Result<void> Read(background::ClusterClient& client);

  bool Allows(Component component, const Access& access) const;
  // The namespaces in which a RoleBinding grants something to Kyverno.
  const std::set<std::string>& namespaces() const { return namespaces_; }
  // The object names to which rules of those roles are limited.
  const std::set<std::string>& names() const { return names_; }

  // The rules that a component has through ClusterRoles which the chart of Portcullis does not
  // aggregate, or which the uninstall deletes.
  std::vector<Value> RulesToCopy(Component component, Findings& findings) const;
  // For each other binding that names Kyverno's accounts, one for those of Portcullis.
  std::vector<Value> CopyBindings(base::Arena& arena, Findings& findings) const;

  // Whether Kyverno's chart lets `view` and `admin` use policies and reports.
  bool HasUserRoles() const;
  // Whether a binding that outlives Kyverno refers to the ClusterRole.
  bool IsStillBound(const std::string& role) const { return still_bound_.contains(role); }
  std::vector<std::string> OwnRoleNames() const;

 private:
  provider::UserInfo UserOf(Component component) const;
  // Whether the binding names the component's account, or the group of its namespace.
  bool Names(const Value& binding, Component component) const;
  void AddBinding(const Value& binding);
  // Null: it does not exist, or the binding is limited to a namespace.
  const Value* OwnRoleOf(const Value& binding) const;

  const Installation& found_;
  base::Arena arena_;
  apiserver::RbacAuthorizer authorizer_;
  std::map<std::string, Value, std::less<>> cluster_roles_;
  std::vector<Value> bindings_;  // that name Kyverno
  std::set<std::string> namespaces_;
  std::set<std::string> names_;
  std::set<std::string> still_bound_;
};

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_GRANTS_H_
