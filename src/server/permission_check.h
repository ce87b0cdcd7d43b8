#ifndef PORTCULLIS_SERVER_PERMISSION_CHECK_H_
#define PORTCULLIS_SERVER_PERMISSION_CHECK_H_

// Checks, when a policy or a TTL label is written, that the installation has what it needs.
// Reviews are not cached, because a ClusterRole often comes just before its policy. One thread.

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
};

// The result borrows from `generation`.
controllers::Installed InstalledOf(const PermissionSettings& settings,
                                   const Generation& generation);

// Adds a denial or warnings, also `others`, to `answer`, which is void if the session then waits. A
// review that fails gives a warning, so that policies can always be repaired.
void CheckPermissions(const doc::Value& policy, const PermissionSettings& settings,
                      const Generation& generation, lookup::Session& session,
                      const std::vector<std::string>& others, engine::Answer& answer);

// Why a TTL label deletes no object of the resource, or that it does so without a permission of its
// own. Otherwise empty. Void if the session waits.
std::string TtlWarning(const controllers::KindResource& resource,
                       const PermissionSettings& settings, const Generation& generation,
                       lookup::Session& session);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_PERMISSION_CHECK_H_
