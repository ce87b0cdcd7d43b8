#ifndef PORTCULLIS_SEARCH_CONTROLLER_SETTINGS_H_
#define PORTCULLIS_SEARCH_CONTROLLER_SETTINGS_H_

// Settings that say what the controllers do later, so that no decision about an object shows them.
// Pure.

#include <span>
#include <string>
#include <vector>

#include "doc/value.h"

namespace portcullis::search {

// The names of those that two sets of policies use differently, whether classic or CEL.
std::vector<std::string> ChangedControllerSettings(std::span<const doc::Value> before,
                                                   std::span<const doc::Value> after);

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_CONTROLLER_SETTINGS_H_
