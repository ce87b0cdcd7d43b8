#include "pattern/labels.h"

#include <cstddef>

#include "doc/edit.h"
#include "pattern/anchor.h"
#include "pattern/scalar.h"

namespace portcullis::pattern {

using doc::Value;

Value WithLabelsAsText(const Value& written, const Value& filled, base::Arena& arena, Place place) {
  if (written.bits() == filled.bits() || (!filled.is_map() && !filled.is_list())) return filled;
  // If the shapes differ, `written` is a variable that has given all of `filled`.
  const bool has_same_shape = written.tag() == filled.tag() && written.size() == filled.size();
  if (filled.is_list()) {
    doc::ListBuilder items;
    for (std::size_t i = 0; i < filled.size(); ++i)
      items.Add(WithLabelsAsText(has_same_shape ? written.as_list()[i] : written,
                                 filled.as_list()[i], arena));
    return items.Build(arena);
  }
  doc::MapBuilder members(filled);
  for (std::size_t i = 0; i < filled.size(); ++i) {
    const auto& [key, value] = filled.as_map()[i];
    const Value& source = has_same_shape ? written.as_map()[i].value : written;
    if (place != Place::kLabels) {
      const Place below = Below(place, ReadAnchor(key.as_string()).key);
      members.Set(key, WithLabelsAsText(source, value, arena, below));
    } else if (source.is_string() && !value.is_string()) {
      members.Set(key, doc::MakeString(arena, value.is_null() ? "" : PrintValue(value)));
    }
  }
  return members.Build(arena);
}

}  // namespace portcullis::pattern
