#ifndef PORTCULLIS_SERVER_PERMISSION_CHECK_H_
#define PORTCULLIS_SERVER_PERMISSION_CHECK_H_

// Checks, when a policy is written, that the controllers have the permissions that it needs.
// Reviews are not cached, because a ClusterRole often comes just before its policy. One thread.

#include <string>

#include "controllers/selection.h"
#include "engine/evaluate.h"
#include "lookup/session.h"
#include "schema/schema.h"
#include "world/policy_sources.h"

namespace portcullis::server {

struct PermissionSettings {
  controllers::Selection enabled;
  controllers::Tuning tuning;
  bool kyverno_compat = false;
  world::ExceptionSettings exceptions = {};
};

// Adds a denial or warnings, also `others`, to `answer`, which is void if the session then waits. A
// review that fails gives a warning, so that policies can always be repaired.
void CheckPermissions(const doc::Value& policy, const PermissionSettings& settings,
                      const schema::TypeTable& types, lookup::Session& session,
                      const std::vector<std::string>& others, engine::Answer& answer);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_PERMISSION_CHECK_H_
