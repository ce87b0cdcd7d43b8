#ifndef PORTCULLIS_SERVER_POLICY_WARNINGS_H_
#define PORTCULLIS_SERVER_POLICY_WARNINGS_H_

// Warns the author of a valid policy or exception that it will not work as intended in this
// cluster. The functions have no side effects.

#include <string>
#include <vector>

#include "doc/value.h"
#include "server/generation.h"
#include "server/permission_check.h"

namespace portcullis::server {

// Returns the warnings for a policy or an exception. They cover resources that do not exist, a rule
// through which any client could gain access, and an exception that is outside the trusted
// namespaces or breaks a policy's terms for self-service.
std::vector<std::string> PolicyWarnings(const doc::Value& policy, const Generation& generation,
                                        const PermissionSettings& settings);

// Returns warnings about generated random values that this update of a policy does not change.
// `before` is null for a new policy.
std::vector<std::string> EditWarnings(const doc::Value& before, const doc::Value& after);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_POLICY_WARNINGS_H_
