#ifndef PORTCULLIS_VARIABLES_FIELD_H_
#define PORTCULLIS_VARIABLES_FIELD_H_

// The field of the object that `{{@}}` means. A field points to its parent, so all variables below
// one key share that key. Internal to this folder. Never changes, and is shared by threads.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

namespace portcullis::variables {

struct Field;
// Null: the object itself.
using SharedField = std::shared_ptr<const Field>;

struct Field {
  SharedField parent;
  std::string_view key;     // borrowed from the policy
  std::int64_t index = -1;  // of a list's item; -1 for a map's entry
  std::size_t length = 0;   // of the whole path: its keys, and a byte for each step
};

inline SharedField FieldBelow(const SharedField& parent, std::string_view key, std::int64_t index) {
  const std::size_t length = (parent == nullptr ? 0 : parent->length) + key.size() + 1;
  return std::make_shared<const Field>(Field{parent, key, index, length});
}

}  // namespace portcullis::variables

#endif  // PORTCULLIS_VARIABLES_FIELD_H_
