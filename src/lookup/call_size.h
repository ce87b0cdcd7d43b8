#ifndef PORTCULLIS_LOOKUP_CALL_SIZE_H_
#define PORTCULLIS_LOOKUP_CALL_SIZE_H_

// Limits the size of what a policy sends to a service, a registry or the API server. The functions
// are thread-safe if each thread has its own arena.

#include <cstddef>
#include <initializer_list>
#include <string>

#include "base/arena.h"
#include "doc/value.h"
#include "json/json.h"

namespace portcullis::lookup {

inline constexpr const char* kCallTooLarge = "the call is too large for the policy's memory budget";
// A call's data is copied about this many times before it is sent: for the request, its key and its
// task.
inline constexpr std::size_t kCopiesOfCall = 8;
inline constexpr std::size_t kLargestCall = base::Arena::kLargestExpansion / kCopiesOfCall;

// Returns true if a call made of `parts` fits into the policy's memory budget. See
// base::Arena::MayExpand for what happens otherwise.
inline bool MaySend(std::initializer_list<doc::Value> parts, base::Arena& arena) {
  std::size_t size = 0;
  for (const doc::Value& part : parts) size += json::WrittenSize(part, kLargestCall);
  return arena.MayExpand(kCopiesOfCall * size);
}

// Returns the JSON text of a part that MaySend() has allowed.
inline std::string CallText(const doc::Value& part, const json::WriteOptions& options = {}) {
  base::Arena scratch;
  return std::string(json::WriteWithin(part, kLargestCall, scratch, options).value());
}

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_CALL_SIZE_H_
