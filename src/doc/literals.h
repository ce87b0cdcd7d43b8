#ifndef PORTCULLIS_DOC_LITERALS_H_
#define PORTCULLIS_DOC_LITERALS_H_

// Builds maps and lists from literals. The name of each function says which fields it leaves out:
//
//   doc::MapWithoutUnset(arena, {{"name", name}, {"namespace", ns}})
//
// The result lives in the arena. Field names must be distinct. They are not copied, so they must
// outlive the result. Thread-safe as long as each thread has its own arena.

#include <cstddef>
#include <initializer_list>
#include <iterator>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "doc/edit.h"
#include "doc/value.h"

namespace portcullis::doc {

using NamedValue = std::pair<std::string_view, Value>;

// Builds a map with every given field, including null and empty ones.
inline Value MapWithAll(base::Arena& arena, std::initializer_list<NamedValue> fields) {
  MapBuilder out;
  for (const auto& [name, value] : fields) out.Set(name, value);
  return out.Build(arena);
}

// Builds a map without the fields that are null, empty lists or empty maps. It keeps empty strings.
inline Value MapWithoutEmptyContainers(base::Arena& arena, const std::vector<NamedValue>& fields) {
  MapBuilder out;
  for (const auto& [name, value] : fields) {
    if (!value.is_null() && ((!value.is_list() && !value.is_map()) || value.size() != 0))
      out.Set(name, value);
  }
  return out.Build(arena);
}

// A field for MapWithoutUnset, given as a value or as text.
struct OptionalField {
  OptionalField(std::string_view the_name, const Value& the_value)
      : name(the_name), value(the_value) {}
  OptionalField(std::string_view the_name, std::string_view text)
      : name(the_name), value(text.empty() ? Value() : Value::String(text)) {}

  std::string_view name;
  Value value;
};

// Leaves out the fields that are unset, which means null or given as empty text. It keeps every
// other Value, including Value::String(""). It copies the fields that are strings into the arena.
inline Value MapWithoutUnset(base::Arena& arena, std::initializer_list<OptionalField> fields) {
  std::vector<MapEntry> out;
  out.reserve(fields.size());
  for (const auto& [name, value] : fields) {
    if (!value.is_null())
      out.push_back(
          {Value::String(name), value.is_string() ? MakeString(arena, value.as_string()) : value});
  }
  return MakeMap(arena, out);
}

// Returns a list with copies of the texts. It allocates only from the arena, not from the heap.
template <typename Texts = std::initializer_list<std::string_view>>
Value MakeStringList(base::Arena& arena, const Texts& texts) {
  if (std::empty(texts)) return Value::List({});
  auto* items = arena.AllocateArray<Value>(std::size(texts));
  std::size_t count = 0;
  for (const auto& text : texts) items[count++] = MakeString(arena, text);
  return Value::List({items, count});
}

}  // namespace portcullis::doc

#endif  // PORTCULLIS_DOC_LITERALS_H_
