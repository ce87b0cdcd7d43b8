#ifndef PORTCULLIS_PROJECT_GRAPH_FIELDS_H_
#define PORTCULLIS_PROJECT_GRAPH_FIELDS_H_

// Reads fields that may be absent. Pure functions.

#include "doc/accessors.h"
#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::project {

using doc::FieldAt;

// Whether the value is null, false, or an empty string, list or map.
inline bool IsEmptyField(const doc::Value& value) {
  return value.is_null() ||
         (value.is_bool() ? !value.as_bool() : !value.is_number() && value.size() == 0);
}

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_FIELDS_H_
