#include "patch/undeclared_fields.h"

#include <algorithm>
#include <cstddef>

#include "doc/edit.h"

namespace portcullis::patch {

doc::Value KeepUndeclaredFields(base::Arena& arena, const schema::Schema& schema,
                                const doc::Value& written, const doc::Value& defaulted) {
  if (written.bits() == defaulted.bits()) return defaulted;
  if (written.is_list() && defaulted.is_list() && written.size() == defaulted.size() &&
      schema.element != nullptr) {
    doc::ListBuilder out;
    for (std::size_t i = 0; i < written.size(); ++i) {
      out.Add(KeepUndeclaredFields(arena, *schema.element, written.as_list()[i],
                                   defaulted.as_list()[i]));
    }
    return out.Build(arena);
  }
  if (!written.is_map() || !defaulted.is_map()) return defaulted;
  const auto is_undeclared = [&](const doc::MapEntry& entry) {
    return schema.Child(entry.key.as_string()) == nullptr;
  };
  doc::MapBuilder out(std::ranges::any_of(written.as_map(), is_undeclared) ? written : defaulted);
  for (const auto& [key, value] : written.as_map()) {
    const schema::Schema* below = schema.Child(key.as_string());
    const doc::Value* completed = defaulted.FindKey(key);
    if (below != nullptr && completed != nullptr)
      out.Set(key, KeepUndeclaredFields(arena, *below, value, *completed));
  }
  return out.Build(arena);
}

}  // namespace portcullis::patch
