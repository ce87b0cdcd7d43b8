#ifndef PORTCULLIS_MIGRATE_OWN_VALUES_H_
#define PORTCULLIS_MIGRATE_OWN_VALUES_H_

// The user's my-values.yaml beside the values of a plan. Helm merges maps but replaces lists, so
// one added entry would drop all planned ones. Reads files.

#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::migrate {

// A sentence for each planned list that would lose entries. None if there is no my-values.yaml.
base::Result<std::vector<std::string>> FindReplacedLists(const std::string& directory);

// Null without a directory, or if it lacks the file, as one from an earlier release may.
base::Result<doc::Value> ReadPlanFile(const std::string& directory, std::string_view name,
                                      base::Arena& arena);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_OWN_VALUES_H_
