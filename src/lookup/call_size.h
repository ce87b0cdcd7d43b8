#ifndef PORTCULLIS_LOOKUP_CALL_SIZE_H_
#define PORTCULLIS_LOOKUP_CALL_SIZE_H_

// Bounds what a policy sends to a service, a registry or the API server. Thread-safe with an arena
// per thread.

#include <cstddef>
#include <initializer_list>
#include <string>

#include "base/arena.h"
#include "doc/value.h"
#include "json/json.h"

namespace portcullis::lookup {

inline constexpr const char* kCallTooLarge = "the call is too large for the policy's memory budget";
// A call is copied about this often on its way: for the request, its key and its task.
inline constexpr std::size_t kCopiesOfCall = 8;
inline constexpr std::size_t kLargestCall = base::Arena::kLargestExpansion / kCopiesOfCall;

// Whether a call that is made of `parts` fits. base::Arena::MayExpand says what follows if not.
inline bool MaySend(std::initializer_list<doc::Value> parts, base::Arena& arena) {
  std::size_t size = 0;
  for (const doc::Value& part : parts) size += json::WrittenSize(part, kLargestCall);
  return arena.MayExpand(kCopiesOfCall * size);
}

// The JSON of a part that MaySend has allowed.
inline std::string CallText(const doc::Value& part, const json::WriteOptions& options = {}) {
  base::Arena scratch;
  return std::string(json::WriteWithin(part, kLargestCall, scratch, options).value());
}

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_CALL_SIZE_H_
