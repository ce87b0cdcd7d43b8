#ifndef PORTCULLIS_VARIABLES_FIELD_H_
#define PORTCULLIS_VARIABLES_FIELD_H_

// Represents the path of the object's field that `{{@}}` refers to. Each Field points to its
// parent, so all variables below one key share that key's node. It is internal to this directory,
// immutable, and shared by threads.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

namespace portcullis::variables {

struct Field;
// A null pointer stands for the whole object.
using SharedField = std::shared_ptr<const Field>;

struct Field {
  SharedField parent;
  std::string_view key;     // borrowed from the policy
  std::int64_t index = -1;  // the index of a list item; -1 for a map entry
  std::size_t length = 0;   // The length of the whole path: its keys, plus one byte for each step.
};

inline SharedField FieldBelow(const SharedField& parent, std::string_view key, std::int64_t index) {
  const std::size_t length = (parent == nullptr ? 0 : parent->length) + key.size() + 1;
  return std::make_shared<const Field>(Field{parent, key, index, length});
}

}  // namespace portcullis::variables

#endif  // PORTCULLIS_VARIABLES_FIELD_H_
