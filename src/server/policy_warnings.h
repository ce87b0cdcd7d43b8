#ifndef PORTCULLIS_SERVER_POLICY_WARNINGS_H_
#define PORTCULLIS_SERVER_POLICY_WARNINGS_H_

// Warns the author of a valid policy or exception that it will not work as intended in this
// cluster. The functions have no side effects.

#include <string>
#include <vector>

#include "match/request.h"
#include "server/generation.h"
#include "server/permission_check.h"

namespace portcullis::server {

// Returns the warnings for the write of a policy or an exception that `check` cannot give. They
// cover a rule through which any client could gain access, generated random values that an update
// does not change, and an exception that is outside the trusted namespaces, names the wrong kind or
// breaks a policy's terms for self-service.
std::vector<std::string> PolicyWarnings(const match::AdmissionRequest& request,
                                        const Generation& generation,
                                        const PermissionSettings& settings);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_POLICY_WARNINGS_H_
