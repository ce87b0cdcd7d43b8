#ifndef PORTCULLIS_CONTROLLERS_REQUIREMENTS_REQUIREMENTS_H_
#define PORTCULLIS_CONTROLLERS_REQUIREMENTS_REQUIREMENTS_H_

// Works out what a policy needs of an installation: controllers, permissions, lookups and other
// settings. `create chart-values`, `migrate plan`, the warnings of `kubectl apply` and the status
// of a policy all use these requirements. The functions are pure.

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "controllers/permissions.h"
#include "controllers/selection.h"

namespace portcullis::controllers {

struct ControllerName {
  std::string_view flag;   // the name in --controllers
  std::string_view value;  // the key below the chart value `controllers`
  bool Selection::* is_enabled;
  // True if the controller deletes objects. It is then limited by the permissions of the cleanup
  // account, and lacks the ClusterRole `view`.
  bool deletes = false;
};
inline constexpr ControllerName kReportsController{"reports", "reports", &Selection::reports};
inline constexpr ControllerName kGenerateController{"generate", "generate", &Selection::generate};
inline constexpr ControllerName kMutateController{"mutate-existing", "mutateExisting",
                                                  &Selection::mutate_existing};
inline constexpr ControllerName kCleanupController{"cleanup", "cleanup", &Selection::cleanup, true};
inline constexpr ControllerName kTtlController{"ttl", "ttl", &Selection::ttl, true};
inline constexpr ControllerName kNativeController{"native-policies", "nativePolicies",
                                                  &Selection::native_policies};

struct Requirement {
  enum class Type : std::uint8_t {
    kLookUp,
    kParameters,
    kTriggerRead,  // the webhook reads a trigger to check its review
    kExceptionNamespace,
    kHost,
    kTenantsHttp,
    kRegistry,
    kRegistrySecret,
    kCloudProvider,
    kKmsKey,
    kController,
    kRule,  // RBAC for a controller
  };

  Type type;
  const ControllerName* controller = nullptr;  // It is set for kController and kRule.
  Permission permission = {};  // It is set for kLookUp, kParameters, kTriggerRead and kRule.
  // The entry for the chart's list. It is empty for a switch and for kRule.
  std::string entry = {};
  // A whole sentence that says why granting the requirement would hand out more trust than this
  // policy needs. It is empty if there is no such risk.
  std::string_view risk = {};
  bool is_essential = true;  // True if the policy cannot do its own work without the requirement.
  bool computes_namespace = false;  // True if the policy computes this lookup's namespace.

  bool has_wildcard() const {
    return (permission.resource.group + permission.resource.resource).find('*') !=
           std::string::npos;
  }
};

struct PolicyRequirements {
  std::vector<Requirement> all;
  bool is_namespaced = false;
  // The names of the GlobalContextEntries that the policy reads. It also needs what they need.
  std::set<std::string> global_entries;
  // Clauses about the requirements that cannot be derived, in which "it" is the policy.
  std::set<std::string> unknown;
  std::set<std::string> warnings;  // The warnings for the user who applies the policy.
};

// Returns the requirements of a policy, an exception or a GlobalContextEntry. A policy works
// without reports, so the permissions of the reports controller are included only if `with_reports`
// is true.
PolicyRequirements RequirementsOf(const doc::Value& document, const schema::TypeTable& types,
                                  bool with_reports);

// Gives a risk to each requirement of an exception, because a tenant may have written the
// exception.
void MarkAsUntrustedException(PolicyRequirements& needs);

// Returns the controller and the permissions that TTL labels need to work on a resource.
PolicyRequirements RequirementsOfTtl(const KindResource& resource);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REQUIREMENTS_REQUIREMENTS_H_
