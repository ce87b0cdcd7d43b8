#ifndef PORTCULLIS_APISERVER_RBAC_H_
#define PORTCULLIS_APISERVER_RBAC_H_

// Authorizers for runs without a cluster: RBAC objects evaluated as Kubernetes evaluates them
// (docs/spec/cel.md 16.7), and fixed answers. Fill, then share const: Authorize is thread-safe.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "match/match_resources.h"
#include "provider/providers.h"

namespace portcullis::apiserver {

struct RbacRule {
  std::vector<std::string> verbs, groups, resources, names, paths;
};

struct RbacRole {
  bool cluster = false;
  std::string ns, name;  // no namespace: a ClusterRole
  std::vector<RbacRule> rules;
  doc::Value labels;  // a map, or null
  // Not empty: a controller fills the rules with those of all ClusterRoles that one of these
  // selects, as for `admin`, `edit` and `view`.
  std::vector<match::LabelSelector> gathers;
};

struct RbacSubject {
  std::string kind, ns, name;
  bool operator==(const RbacSubject&) const = default;
};

struct RbacBinding {
  bool cluster = false;
  std::string ns, name, role_kind, role_name;
  std::vector<RbacSubject> subjects;
  bool operator==(const RbacBinding&) const = default;
};

// Of a ClusterRoleBinding if `cluster`, otherwise of a RoleBinding.
RbacBinding ReadBinding(const doc::Value& object, bool cluster);
// Visits the binding's role if that counts in a request to `request_ns`.
void VisitRoleOf(const RbacBinding& binding, std::string_view request_ns,
                 provider::Authorizer::RoleVisitor visit);

struct RbacObjects {
  base::Arena arena;  // of labels
  std::vector<RbacRole> roles;
  std::vector<RbacBinding> bindings;
};

// What every new cluster has: `cluster-admin`, `system:discovery` and the like, bound to the groups
// and components that need them. Made at the first call, never freed.
const RbacObjects& BuiltinRbac();
extern const std::string_view kBuiltinRoles;  // the same as text; rbac_table.cc says how to read it

class RbacAuthorizer final : public provider::Authorizer {
 public:
  // For the objects of a real cluster, which may have deleted built-in ones, or never had them.
  static RbacAuthorizer WithoutBuiltins();

  // Role, ClusterRole, RoleBinding, ClusterRoleBinding; false: another kind. Copies what it needs.
  // An object takes the place of a built-in one of the same name.
  bool Add(const doc::Value& object);
  void AddBinding(RbacBinding binding);
  // Without `ns`, it is a ClusterRole.
  void AddRole(std::string_view ns, std::string_view name, std::span<const doc::Value> rules);

  // The group system:masters may do everything. What no rule allows has no opinion; the reason then
  // names the roles that bindings refer to and that do not exist.
  provider::AuthorizationDecision Authorize(
      const provider::AuthorizationRequest& request) const override;
  void VisitRolesIn(std::string_view request_ns, std::string_view username,
                    std::span<const std::string_view> groups, RoleVisitor visit) const override;

 private:
  const RbacRole* FindRole(const RbacBinding& binding) const;
  bool Covers(const RbacRole& role, const provider::AuthorizationRequest& request, int depth) const;
  bool IsReplaced(const RbacBinding& builtin) const;

  const RbacObjects& builtins() const;

  RbacObjects own_;
  bool has_builtins_ = true;
};

// The same answer to every question.
class FixedAuthorizer final : public provider::Authorizer {
 public:
  explicit FixedAuthorizer(provider::AuthorizationDecision::Answer answer) : answer_(answer) {}
  provider::AuthorizationDecision Authorize(const provider::AuthorizationRequest&) const override {
    return {answer_, {}, {}};
  }

 private:
  provider::AuthorizationDecision::Answer answer_;
};

}  // namespace portcullis::apiserver

#endif  // PORTCULLIS_APISERVER_RBAC_H_
