#ifndef PORTCULLIS_TESTS_SIMULATION_MANAGED_FIELDS_H_
#define PORTCULLIS_TESTS_SIMULATION_MANAGED_FIELDS_H_

// metadata.managedFields, as the API server keeps it for updates, merge patches and
// server-side applies. A list counts as one field. Pure.

#include <string_view>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::simulation {

// The entries after `manager` has changed `before` to `after`. `before` is null for a creation.
doc::Value ManagedFieldsAfter(const doc::Value& before, const doc::Value& after,
                              std::string_view manager, std::string_view subresource,
                              std::string_view time, base::Arena& arena);

// Returns what a server-side apply of `manifest` makes of `before`, without new managedFields.
doc::Value Applied(const doc::Value& before, const doc::Value& manifest, std::string_view manager,
                   base::Arena& arena);
// Returns whether that apply takes a field from another manager, and so needs `force`.
bool Conflicts(const doc::Value& before, const doc::Value& after, std::string_view manager,
               base::Arena& arena);
// Returns the entries after that apply.
doc::Value ManagedFieldsAfterApply(const doc::Value& before, const doc::Value& after,
                                   const doc::Value& manifest, std::string_view manager,
                                   std::string_view time, base::Arena& arena);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_MANAGED_FIELDS_H_
