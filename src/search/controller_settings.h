#ifndef PORTCULLIS_SEARCH_CONTROLLER_SETTINGS_H_
#define PORTCULLIS_SEARCH_CONTROLLER_SETTINGS_H_

// Compares settings such as `synchronize`. They affect only what the controllers do later, so
// comparing the decisions about an object cannot reveal a change. The function is pure.

#include <span>
#include <string>
#include <vector>

#include "doc/value.h"

namespace portcullis::search {

// Returns the names of the settings that differ. Either set may have classic and CEL policies.
std::vector<std::string> ChangedControllerSettings(std::span<const doc::Value> before,
                                                   std::span<const doc::Value> after);

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_CONTROLLER_SETTINGS_H_
