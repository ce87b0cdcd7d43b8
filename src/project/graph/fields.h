#ifndef PORTCULLIS_PROJECT_GRAPH_FIELDS_H_
#define PORTCULLIS_PROJECT_GRAPH_FIELDS_H_

// Helpers for reading optional fields of parsed YAML, where an absent field is read as null.

#include "doc/accessors.h"
#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::project {

using doc::FieldAt;

// Returns true if the value is null, false, or an empty string, list or map.
inline bool IsEmptyField(const doc::Value& value) {
  return value.is_null() ||
         (value.is_bool() ? !value.as_bool() : !value.is_number() && value.size() == 0);
}

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_FIELDS_H_
