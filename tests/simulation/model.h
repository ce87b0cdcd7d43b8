#ifndef PORTCULLIS_TESTS_SIMULATION_MODEL_H_
#define PORTCULLIS_TESTS_SIMULATION_MODEL_H_

// What the histories and examples read from generated objects. All functions are pure.

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "history.h"
#include "objects.h"

namespace portcullis::simulation {

using background::BacklogState;

// Returns whether the controllers may take the object for a user's copy: it is no RoleBinding, and
// their last write in its managedFields is more than a second older than its creationTimestamp.
inline bool MayPassForCopy(const Value& object) {
  const std::int64_t created = background::SecondsOf(MetadataField(object, "creationTimestamp"));
  const auto is_early_write = [created](const Value& entry) {
    const std::string_view manager = entry.StringAt("manager");
    return (manager == "portcullis" || manager == "background-controller") &&
           background::SecondsOf(entry.StringAt("time")) + 1 < created;
  };
  return object.StringAt("kind") != "RoleBinding" &&
         std::ranges::any_of(doc::Items(MapAt(object, "metadata"), "managedFields"),
                             is_early_write);
}

// Of a generated object: its name up to the first dash.
inline std::string RuleOf(const Value& object) {
  const std::string_view name = MetadataField(object, "name");
  return std::string(name.substr(0, name.find('-')));
}

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_MODEL_H_
