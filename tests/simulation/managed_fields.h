#ifndef PORTCULLIS_TESTS_SIMULATION_MANAGED_FIELDS_H_
#define PORTCULLIS_TESTS_SIMULATION_MANAGED_FIELDS_H_

// metadata.managedFields, as the API server keeps it for updates and merge patches. A list counts
// as one field. Pure.

#include <string_view>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::simulation {

// The entries after `manager` has changed `before` to `after`. `before` is null for a creation.
doc::Value ManagedFieldsAfter(const doc::Value& before, const doc::Value& after,
                              std::string_view manager, std::string_view subresource,
                              std::string_view time, base::Arena& arena);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_MANAGED_FIELDS_H_
