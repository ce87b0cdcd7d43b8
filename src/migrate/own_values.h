#ifndef PORTCULLIS_MIGRATE_OWN_VALUES_H_
#define PORTCULLIS_MIGRATE_OWN_VALUES_H_

// Reads the files of a plan, and compares the user's my-values.yaml with the planned values. Helm
// merges maps but replaces lists, so a list with one added entry would drop all planned entries.

#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::migrate {

// Returns a sentence for each planned list that would lose entries. Returns none if there is no
// my-values.yaml.
base::Result<std::vector<std::string>> FindReplacedLists(const std::string& directory);

// Fails if the values file at `path` is in the directory of a plan, and changing its text from
// `before` to `after` would add a list that hides entries of a planned one. It accepts an empty
// path, and the plan's chart-values.yaml, which is used alone.
base::Result<void> RequirePlannedListsVisible(const std::string& path, std::string_view before,
                                              std::string_view after);

// Returns the content of a YAML or JSON file of the plan. Returns a null value if `directory` is
// empty, or if it lacks the file, as the plan of an earlier release may.
base::Result<doc::Value> ReadPlanFile(const std::string& directory, std::string_view name,
                                      base::Arena& arena);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_OWN_VALUES_H_
