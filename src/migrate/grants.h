#ifndef PORTCULLIS_MIGRATE_GRANTS_H_
#define PORTCULLIS_MIGRATE_GRANTS_H_

// Reads what RBAC grants to Kyverno's service accounts, and works out how Portcullis gets the same
// permissions and no more. The class is not thread-safe, and Read blocks on the API server.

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
  std::string_view ns = {};   // empty for all namespaces
  std::string_view name = {};
};

// Returns whether Kyverno's chart grants permissions in this API group only for Kyverno's own
// bookkeeping.
bool IsKyvernosOwnGroup(std::string_view group);

class Grants {
 public:
  // Borrows `found`, which must have Kyverno's admission controller.
  explicit Grants(const Installation& found) : found_(found) {}
  base::Result<void> Read(background::ClusterClient& client);

  bool Allows(Component component, const Access& access) const;
  // Returns the namespaces in which a RoleBinding grants something to Kyverno.
  const std::set<std::string>& namespaces() const { return namespaces_; }
  // Returns the `resourceNames` of all ClusterRoles, and of the Roles in those namespaces.
  const std::set<std::string>& names() const { return names_; }

  // Returns the RBAC rules that the component has through ClusterRoles which the chart of
  // Portcullis does not aggregate, or which the uninstall deletes.
  std::vector<Value> RulesToCopy(Component component, Findings& findings) const;
  // Returns a copy for the accounts of Portcullis of each binding that names Kyverno's accounts. It
  // skips the bindings whose permissions come from RulesToCopy or from the chart of Portcullis.
  std::vector<Value> CopyBindings(base::Arena& arena, Findings& findings) const;

  // Returns whether Kyverno's chart lets the ClusterRoles `view` and `admin` use policies and
  // reports.
  bool HasUserRoles() const;
  // Returns whether a binding that outlives Kyverno refers to this ClusterRole.
  bool IsStillBound(const std::string& role) const { return still_bound_.contains(role); }
  std::vector<std::string> OwnRoleNames() const;

 private:
  provider::UserInfo UserOf(Component component) const;
  // Returns whether the binding names the component's account, or the group of all accounts in its
  // namespace.
  bool Names(const Value& binding, Component component) const;
  void AddBinding(const Value& binding);
  // Returns the ClusterRole of Kyverno's chart that a ClusterRoleBinding refers to. Returns null
  // for any other role, and for a RoleBinding.
  const Value* OwnRoleOf(const Value& binding) const;

  const Installation& found_;
  base::Arena arena_;
  apiserver::RbacAuthorizer authorizer_;
  std::map<std::string, Value, std::less<>> cluster_roles_;
  std::vector<Value> bindings_;  // the bindings that name Kyverno's accounts
  std::set<std::string> namespaces_;
  std::set<std::string> names_;
  std::set<std::string> still_bound_;
};

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_GRANTS_H_
