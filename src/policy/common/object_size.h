#ifndef PORTCULLIS_POLICY_COMMON_OBJECT_SIZE_H_
#define PORTCULLIS_POLICY_COMMON_OBJECT_SIZE_H_

// Limits the size of the objects that policies mutate and generate. Every such object is checked
// here, so callers of engine::Evaluate may safely serialize the objects that it returns. Pure and
// thread-safe.

#include <cstddef>
#include <string_view>

#include "doc/value.h"

namespace portcullis::policy {

// The API server's limit for a request body, in bytes of JSON. The limit of etcd is lower.
inline constexpr std::size_t kLargestObject = std::size_t{3} << 20;
inline constexpr std::string_view kObjectTooLarge =
    "the resulting object is too large for the API server to store (more than 3 MiB)";

// Returns true if the object is small enough for the API server. `original` is the object before
// all mutations, if there is one. Growth of 1 MiB over `original` is always allowed, because an
// object that arrives as Protobuf can be much larger as JSON.
bool IsStorable(const doc::Value& object, const doc::Value& original = {});

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_OBJECT_SIZE_H_
