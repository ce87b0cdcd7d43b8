#ifndef PORTCULLIS_SEARCH_CONTROLLER_SETTINGS_H_
#define PORTCULLIS_SEARCH_CONTROLLER_SETTINGS_H_

// Compares settings such as `synchronize`. They affect only what the controllers do later, so
// comparing the decisions about an object cannot reveal a change. The function is pure.

#include <string>
#include <vector>

#include "world/policy_sources.h"

namespace portcullis::search {

// Returns the names of the settings that differ. A rule that exists in both versions is compared
// with its counterpart. All other rules are compared as one group, so that converting a policy to
// CEL shows no change.
std::vector<std::string> ChangedControllerSettings(const world::PolicySources& before,
                                                   const world::PolicySources& after);

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_CONTROLLER_SETTINGS_H_
