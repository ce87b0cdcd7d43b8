#ifndef PORTCULLIS_MIGRATE_KEYS_H_
#define PORTCULLIS_MIGRATE_KEYS_H_

// What a migration must know about the keys of policies, and the settings of their KMS. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "migrate/findings.h"
#include "migrate/installation.h"

namespace portcullis::migrate {

// Keys that will not work, and KMS keys that need a login or a review.
void FindInKeys(const Value& policy, Findings& findings);

// Whether this environment variable says where keys are. Those that hold a login do not count.
bool IsKmsSetting(std::string_view name);

// Why the installed Portcullis would deny images that Kyverno verifies with a KMS key.
std::vector<std::string> KmsObstacles(const Value& policy, const Program& installed);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_KEYS_H_
