#ifndef PORTCULLIS_CONTROLLERS_REQUIREMENTS_REQUIREMENT_LIST_H_
#define PORTCULLIS_CONTROLLERS_REQUIREMENTS_REQUIREMENT_LIST_H_

// Collects the requirements of one document. It resolves the names that the document uses, drops
// invalid names, and decides which grants are a risk. Only this directory uses it.

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "analysis/analysis.h"
#include "analysis/keys.h"
#include "controllers/requirements/requirements.h"

namespace portcullis::controllers {

class RequirementList {
 public:
  // `types` is borrowed.
  RequirementList(const doc::Value& document, const schema::TypeTable& types);

  // The next two return the resources that a name stands for, as permissions without verbs. If a
  // name cannot be resolved, they add a clause to PolicyRequirements::unknown. `kind` is written as
  // in a classic policy.
  std::vector<Permission> OfKind(const std::string& kind, bool is_written = false);
  std::vector<Permission> OfResource(const std::string& api_version, const std::string& resource);

  void AddController(const ControllerName& controller);
  // Adds an RBAC rule for the controller. If the policy computes the namespace or name, the rule
  // covers all namespaces or names.
  void AddRule(const ControllerName& controller, Permission permission,
               std::vector<std::string_view> verbs);
  // Adds the permission `bind` or `escalate`, which Kubernetes requires for writing a binding or a
  // role. It adds nothing for other resources.
  void AddEscalation(const ControllerName& controller, const Permission& written,
                     const std::set<analysis::Objects>& bound_roles);
  void AddTtl(const KindResource& resource);
  void AddLookUp(Permission permission);
  void AddParameters(const std::string& kind);
  // Adds nothing for a resource whose reviews the webhook cannot compare with a stored object.
  void AddTriggerRead(KindResource resource);
  void AddOutside(const analysis::Outside& outside, bool uses_registry);
  void AddKeys(const analysis::Keys& keys);
  void AddGlobalEntry(const std::string& name);
  void AddExceptionNamespace();

  bool is_namespaced() const { return out_.is_namespaced; }
  PolicyRequirements Take() && { return std::move(out_); }

 private:
  // Returns the risk of a cluster-wide grant if the policy is namespaced, and otherwise an empty
  // string.
  std::string_view TenantRisk() const;

  const schema::TypeTable& types_;
  const policy::PolicyKind* const kind_;  // null if the document is no policy
  std::string ns_;  // The document's namespace. It is empty if the document names none.
  // The resources that a kind without an API group may stand for.
  std::set<KindResource> ambiguous_;
  PolicyRequirements out_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REQUIREMENTS_REQUIREMENT_LIST_H_
