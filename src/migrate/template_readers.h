#ifndef PORTCULLIS_MIGRATE_TEMPLATE_READERS_H_
#define PORTCULLIS_MIGRATE_TEMPLATE_READERS_H_

// Finds the policies for which the `{{ }}` in a ConfigMap stays text. Pure.

#include <string>
#include <vector>

#include "doc/value.h"
#include "world/policy_sources.h"

namespace portcullis::migrate {

// `readers` without the policies that get all its templates filled in. Such a policy lists each of
// its context entries for the ConfigMap in `portcullis/templates`, and reads them by plain keys.
std::vector<std::string> WithoutTemplateUsers(std::vector<std::string> readers,
                                              const doc::Value& config_map,
                                              const world::PolicySources& policies);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_TEMPLATE_READERS_H_
