#ifndef PORTCULLIS_SERVER_PERMISSION_CHECK_H_
#define PORTCULLIS_SERVER_PERMISSION_CHECK_H_

// Checks, when a policy or a TTL label is written, that the installation has the permissions and
// controllers that it needs. Access reviews are not cached, because a ClusterRole is often created
// just before its policy. The functions are not thread-safe.

#include <string>
#include <vector>

#include "controllers/requirements/gaps.h"
#include "controllers/selection.h"
#include "engine/evaluate.h"
#include "lookup/session.h"
#include "server/generation.h"
#include "world/policy_sources.h"

namespace portcullis::server {

struct PermissionSettings {
  controllers::Selection enabled;
  controllers::Tuning tuning;
  bool kyverno_compat = false;
  world::ExceptionSettings exceptions = {};
  registry::Options registry = {};
  bool ignores_failures = false;   // --ignore-failures
  bool secret_parameters = false;  // --secret-parameters
};

// Describes the installation for the checks of requirements. The result points into `generation`.
controllers::Installed InstalledOf(const PermissionSettings& settings,
                                   const Generation& generation);

// Adds a denial or warnings to `answer`, including the warnings in `others`. If the session is
// waiting afterwards, the caller must discard `answer`. An access review that fails gives only a
// warning, so that policies can always be repaired.
void CheckPermissions(const doc::Value& policy, const PermissionSettings& settings,
                      const Generation& generation, lookup::Session& session,
                      const std::vector<std::string>& others, engine::Answer& answer);

// Returns the warning for a TTL label on an object of `resource`, or an empty string if none is
// needed. The warning says that the label has no effect, because the ttl controller is disabled or
// lacks permissions. Or it says that the label will delete a Namespace, because the permission to
// clean up Namespaces also covers TTL labels. If `session` is waiting for an API response
// afterwards, the caller must discard the result.
std::string TtlWarning(const controllers::KindResource& resource,
                       const PermissionSettings& settings, const Generation& generation,
                       lookup::Session& session);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_PERMISSION_CHECK_H_
