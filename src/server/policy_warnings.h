#ifndef PORTCULLIS_SERVER_POLICY_WARNINGS_H_
#define PORTCULLIS_SERVER_POLICY_WARNINGS_H_

// Tells the author of a valid policy or exception why it will not work in this cluster. Pure.

#include <string>
#include <vector>

#include "doc/value.h"
#include "server/generation.h"
#include "server/permission_check.h"

namespace portcullis::server {

// Resources that do not exist, a rule through which any client could get access, and an exception
// that is outside the trusted namespaces or breaks the terms of self-service.
std::vector<std::string> PolicyWarnings(const doc::Value& policy, const Generation& generation,
                                        const PermissionSettings& settings);

// The random values that an update of a policy can replace. `before` is null for a new policy.
std::vector<std::string> EditWarnings(const doc::Value& before, const doc::Value& after);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_POLICY_WARNINGS_H_
