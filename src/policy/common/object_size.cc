#include "policy/common/object_size.h"

#include <algorithm>

#include "base/arena.h"
#include "json/json.h"

namespace portcullis::policy {

bool IsStorable(const doc::Value& object, const doc::Value& original) {
  // An object below this size fits even if each byte needs a six-byte JSON escape.
  constexpr std::size_t kSurelyStorable = kLargestObject / 6;
  if (doc::Weight(object, kSurelyStorable) < kSurelyStorable) return true;
  constexpr std::size_t kGrowth = std::size_t{1} << 20;
  const std::size_t limit = std::max(
      kLargestObject, json::WrittenSize(original, base::Arena::kLargestExpansion) + kGrowth);
  return json::WrittenSize(object, limit) <= limit;
}

}  // namespace portcullis::policy
