#ifndef PORTCULLIS_DOC_ACCESSORS_H_
#define PORTCULLIS_DOC_ACCESSORS_H_

// Reads members that may be absent, by one name or by a chain of keys:
//
//   doc::BoolAt(spec, "background", true)
//   doc::IntegerAt(deployment, {"spec", "replicas"})
//
// A member of another type counts as absent, and an item of another type is skipped. To report such
// mistakes to a user, check the document with doc/fields.h first.
//
// Pure functions. Values and views point into the document.

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::doc {

using KeyChain = std::initializer_list<std::string_view>;

// Returns the member `name`, or a null value if it is absent.
inline Value FieldAt(const Value& object, std::string_view name) {
  const Value* found = object.Find(name);
  return found == nullptr ? Value() : *found;
}
inline Value FieldAt(const Value& object, KeyChain keys) {
  const Value* found = LookupKeys(object, keys);
  return found == nullptr ? Value() : *found;
}
inline Value ValueAt(const Value& root, PathView path) {
  const Value* found = Lookup(root, path);
  return found == nullptr ? Value() : *found;
}

// Returns the map `name`, or an empty map if it is absent.
inline Value MapAt(const Value& object, std::string_view name) {
  const Value found = FieldAt(object, name);
  return found.is_map() ? found : Value::EmptyMap();
}
inline Value MapAt(const Value& object, KeyChain keys) {
  const Value found = FieldAt(object, keys);
  return found.is_map() ? found : Value::EmptyMap();
}

inline bool BoolAt(const Value& object, std::string_view name, bool otherwise = false) {
  const Value found = FieldAt(object, name);
  return found.is_bool() ? found.as_bool() : otherwise;
}
inline bool BoolAt(const Value& object, KeyChain keys, bool otherwise = false) {
  const Value found = FieldAt(object, keys);
  return found.is_bool() ? found.as_bool() : otherwise;
}

// Returns the integer `name`, or `otherwise` if there is none. A double, even 1.0, does not count
// as an integer.
inline std::int64_t IntegerAt(const Value& object, std::string_view name,
                              std::int64_t otherwise = 0) {
  const Value found = FieldAt(object, name);
  return found.is_int() ? found.as_int() : otherwise;
}
inline std::int64_t IntegerAt(const Value& object, KeyChain keys, std::int64_t otherwise = 0) {
  const Value found = FieldAt(object, keys);
  return found.is_int() ? found.as_int() : otherwise;
}

// Returns the strings in a list, including empty strings.
template <typename Text = std::string>
std::vector<Text> StringsOf(const Value& list) {
  std::vector<Text> out;
  if (!list.is_list()) return out;
  for (const Value& item : list.as_list()) {
    if (item.is_string()) out.emplace_back(item.as_string());
  }
  return out;
}
inline std::vector<std::string> StringsAt(const Value& object, std::string_view name) {
  return StringsOf(FieldAt(object, name));
}
inline std::vector<std::string_view> StringViewsAt(const Value& object, std::string_view name) {
  return StringsOf<std::string_view>(FieldAt(object, name));
}

}  // namespace portcullis::doc

#endif  // PORTCULLIS_DOC_ACCESSORS_H_
