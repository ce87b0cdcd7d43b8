#ifndef PORTCULLIS_MIGRATE_REPEATED_PATCHES_H_
#define PORTCULLIS_MIGRATE_REPEATED_PATCHES_H_

// Finds mutations that are not idempotent in a policy's text, for those that no stored object can
// be tried on. Pure.

#include "migrate/reading.h"

namespace portcullis::migrate {

// Whether a JSON Patch inserts into a list or removes by position, and no condition of the same
// rule reads that list.
bool ChangesListBlindly(const Value& policy);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_REPEATED_PATCHES_H_
