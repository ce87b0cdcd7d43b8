#ifndef PORTCULLIS_MIGRATE_TEMPLATE_READERS_H_
#define PORTCULLIS_MIGRATE_TEMPLATE_READERS_H_

// Finds the policies for which the `{{ }}` in a ConfigMap stays text. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "world/policy_sources.h"

namespace portcullis::migrate {

// `readers` without the policies whose annotation `portcullis/templates` lists all their context
// entries for a ConfigMap of this name.
std::vector<std::string> WithoutTemplateUsers(std::vector<std::string> readers,
                                              std::string_view config_map,
                                              const world::PolicySources& policies);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_TEMPLATE_READERS_H_
