#ifndef PORTCULLIS_POLICY_COMMON_OBJECT_SIZE_H_
#define PORTCULLIS_POLICY_COMMON_OBJECT_SIZE_H_

// The size of the objects that policies mutate and generate. Every such object is checked here, so
// whoever gets one from engine::Evaluate may write it out. Pure and thread-safe.

#include <cstddef>
#include <string_view>

#include "doc/value.h"

namespace portcullis::policy {

// The API server's limit for a request body, in bytes of JSON. That of etcd is lower.
inline constexpr std::size_t kLargestObject = std::size_t{3} << 20;
inline constexpr std::string_view kObjectTooLarge =
    "the resulting object is too large for the API server to store (more than 3 MiB)";

// `original` is the object before all mutations, if there is one. It may always grow by 1 MiB,
// because an object that arrives as Protobuf can be much larger as JSON.
bool IsStorable(const doc::Value& object, const doc::Value& original = {});

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_OBJECT_SIZE_H_
