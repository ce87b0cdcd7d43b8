#include "background/triggers/model/irreplaceable.h"

#include <algorithm>

#include "analysis/random_values.h"
#include "background/cluster/objects.h"

namespace portcullis::background {

using doc::Value;

bool IsIrreplaceable(const Downstream& object, bool has_passwords) {
  const ApiResource& resource = *object.ref.resource;
  return resource.group.empty() &&
         analysis::IsIrreplaceableKind(resource.kind, has_passwords && !object.was_clone);
}

Value WithRandomKeysKept(const Value& live, const Value& wanted, const Value& again,
                         base::Arena& arena) {
  const auto value_in = [](const Value& secret, const Value& key) {
    return key.is_string() ? FieldAt(secret, {"data", key.as_string()}) : Value();
  };
  const auto is_random = [&](const Value& key) {
    return !doc::DataEqual(value_in(wanted, key), value_in(again, key));
  };
  // A new random key may be a renamed password, so the write that adds it removes no old key.
  const bool adds_random_key =
      std::ranges::any_of(MapAt(wanted, "data").as_map(), [&](const doc::MapEntry& entry) {
        return is_random(entry.key) && value_in(live, entry.key).is_null();
      });
  doc::MapBuilder data(MapAt(wanted, "data"));
  for (const auto& [key, value] : MapAt(live, "data").as_map()) {
    if (is_random(key) || (adds_random_key && value_in(wanted, key).is_null()))
      data.Set(key, value);
  }
  return data.size() == 0 ? wanted : doc::WithEntry(arena, wanted, "data", data.Build(arena));
}

}  // namespace portcullis::background
