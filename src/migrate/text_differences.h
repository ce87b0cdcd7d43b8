#ifndef PORTCULLIS_MIGRATE_TEXT_DIFFERENCES_H_
#define PORTCULLIS_MIGRATE_TEXT_DIFFERENCES_H_

// The documented differences (docs/differences.md) that one policy or exception gives away by its
// text. Pure.

#include <string_view>
#include <vector>

#include "migrate/reading.h"

namespace portcullis::migrate {

// A message for each, possibly more than once.
std::vector<std::string_view> DifferencesInText(const Value& document);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_TEXT_DIFFERENCES_H_
