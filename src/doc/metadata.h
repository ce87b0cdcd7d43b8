#ifndef PORTCULLIS_DOC_METADATA_H_
#define PORTCULLIS_DOC_METADATA_H_

// Reads the `metadata` of a Kubernetes object. Pure functions. Views point into the document.

#include <string_view>

#include "doc/value.h"

namespace portcullis::doc {

// Returns a string of the object's metadata, such as its name. Returns an empty string if the field
// or the metadata is missing, or has another type.
inline std::string_view MetadataText(const Value& object, std::string_view name) {
  const Value* metadata = object.Find("metadata");
  return metadata == nullptr ? std::string_view() : metadata->StringAt(name);
}

}  // namespace portcullis::doc

#endif  // PORTCULLIS_DOC_METADATA_H_
