#ifndef PORTCULLIS_MIGRATE_TEMPLATE_READERS_H_
#define PORTCULLIS_MIGRATE_TEMPLATE_READERS_H_

// Finds the policies for which a `{{ }}` template in a ConfigMap stays plain text. The function is
// pure.

#include <vector>

#include "doc/value.h"
#include "world/policy_reads.h"
#include "world/policy_sources.h"

namespace portcullis::migrate {

// Returns `readers` without the policies for which Portcullis fills in all templates of the
// ConfigMap. Such a policy lists each of its context entries for the ConfigMap in
// `portcullis/templates`, and reads them by plain keys.
std::vector<world::Reader> WithoutTemplateUsers(std::vector<world::Reader> readers,
                                                const doc::Value& config_map,
                                                const world::PolicySources& policies);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_TEMPLATE_READERS_H_
