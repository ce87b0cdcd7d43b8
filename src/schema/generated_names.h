#ifndef PORTCULLIS_SCHEMA_GENERATED_NAMES_H_
#define PORTCULLIS_SCHEMA_GENERATED_NAMES_H_

// Describes the names that the API server generates from `metadata.generateName`.

#include <cstddef>
#include <string_view>

namespace portcullis::schema {

// Returns the part of a `generateName` with which the object's name starts. The API server drops
// the rest, so that the name with its random suffix is no longer than a DNS label.
constexpr std::string_view GeneratedNamePrefix(std::string_view generate_name) {
  constexpr std::size_t kLongest = 58;
  return generate_name.substr(0, kLongest);
}

}  // namespace portcullis::schema

#endif  // PORTCULLIS_SCHEMA_GENERATED_NAMES_H_
