#ifndef PORTCULLIS_CONTROLLERS_REQUIREMENTS_REQUIREMENTS_H_
#define PORTCULLIS_CONTROLLERS_REQUIREMENTS_REQUIREMENTS_H_

// What a policy needs of an installation: controllers, permissions, lookups and other settings.
// `create chart-values`, `migrate plan`, the answer to `kubectl apply` and the status of a policy
// all start from here. Pure functions.

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "controllers/permissions.h"
#include "controllers/selection.h"

namespace portcullis::controllers {

struct ControllerName {
  std::string_view flag;   // in --controllers
  std::string_view value;  // below the chart value `controllers`
  bool Selection::* is_enabled;
  bool deletes = false;  // it is limited by the cleanup account, and lacks the ClusterRole `view`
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
  const ControllerName* controller = nullptr;  // with kController and kRule
  Permission permission = {};                  // with kLookUp, kParameters, kTriggerRead and kRule
  std::string entry = {};                      // of the chart's list, other than a rule
  // If not empty, granting it hands out more trust than this policy needs. A whole sentence.
  std::string_view risk = {};
  bool is_essential = true;         // the policy cannot do its own work without it
  bool computes_namespace = false;  // of a lookup

  bool has_wildcard() const {
    return (permission.resource.group + permission.resource.resource).find('*') !=
           std::string::npos;
  }
};

struct PolicyRequirements {
  std::vector<Requirement> all;
  bool is_namespaced = false;
  std::set<std::string> global_entries;  // it also needs what these GlobalContextEntries need
  // What the policy does not tell, each as a clause about "it".
  std::set<std::string> unknown;
  std::set<std::string> warnings;  // for whoever applies it
};

// `document` is a policy, an exception or a GlobalContextEntry. No policy needs reports, so their
// permissions count only `with_reports`.
PolicyRequirements RequirementsOf(const doc::Value& document, const schema::TypeTable& types,
                                  bool with_reports);

// Makes a risk of all that an exception needs, because a tenant may have written it.
void MarkAsUntrustedException(PolicyRequirements& needs);

// What it takes for TTL labels to work on a resource.
PolicyRequirements RequirementsOfTtl(const KindResource& resource);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REQUIREMENTS_REQUIREMENTS_H_
