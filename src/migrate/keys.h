#ifndef PORTCULLIS_MIGRATE_KEYS_H_
#define PORTCULLIS_MIGRATE_KEYS_H_

// Checks the signing keys of policies, and the settings of their key management service (KMS), for
// a migration. The functions are pure.

#include <string>
#include <string_view>
#include <vector>

#include "migrate/findings.h"
#include "migrate/installation.h"

namespace portcullis::migrate {

// Reports the policy's keys that will not work, and its KMS keys that need a login or a review.
void FindInKeys(const Value& policy, Findings& findings);

// Returns whether this environment variable says where KMS keys are. It returns false for the
// variables that hold credentials.
bool IsKmsSetting(std::string_view name);

// Returns the reasons why the installed Portcullis would deny images that Kyverno verifies with a
// KMS key.
std::vector<std::string> KmsObstacles(const Value& policy, const Program& installed);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_KEYS_H_
