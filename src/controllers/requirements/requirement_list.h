#ifndef PORTCULLIS_CONTROLLERS_REQUIREMENTS_REQUIREMENT_LIST_H_
#define PORTCULLIS_CONTROLLERS_REQUIREMENTS_REQUIREMENT_LIST_H_

// Collects the requirements of one document. It resolves the names that the document uses, lets
// only valid ones through, and decides which grants are a risk. Internal to this folder.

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

  // The resources behind a name, as permissions without verbs. What it cannot tell becomes part of
  // PolicyRequirements::unknown. `kind` is written as in a classic policy.
  std::vector<Permission> OfKind(const std::string& kind, bool is_written = false);
  std::vector<Permission> OfResource(const std::string& api_version, const std::string& resource);

  void AddController(const ControllerName& controller);
  // A namespace or name that is computed stands for all.
  void AddRule(const ControllerName& controller, Permission permission,
               std::vector<std::string_view> verbs);
  // What Kubernetes asks of whoever writes a role or a binding. Nothing for other resources.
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
  // That of a grant which holds in the whole cluster.
  std::string_view TenantRisk() const;

  const schema::TypeTable& types_;
  const policy::PolicyKind* const kind_;  // null if the document is no policy
  std::string ns_;                        // of the document; empty if it names none
  std::set<KindResource> ambiguous_;      // each may be what a kind without a group means
  PolicyRequirements out_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REQUIREMENTS_REQUIREMENT_LIST_H_
