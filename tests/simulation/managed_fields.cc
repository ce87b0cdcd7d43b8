#include "managed_fields.h"

#include <algorithm>
#include <span>
#include <vector>

#include "background/cluster/objects.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "patch/json_patch.h"

namespace portcullis::simulation {
namespace {

using doc::FieldAt;
using doc::MapAt;
using doc::MapWithoutUnset;
using doc::Value;

// What can have an owner.
Value OwnedPart(const Value& object, base::Arena& arena) {
  const Value content = background::ContentOf(object, arena);
  const Value status = FieldAt(object, {"status"});
  return status.is_null() ? content : doc::WithEntry(arena, content, "status", status);
}

// The fields of `to` that `from` lacks or has with another value, in the form of fieldsV1.
Value ChangedFields(const Value& from, const Value& to, base::Arena& arena) {
  doc::MapBuilder out;
  for (const auto& [key, value] : to.as_map()) {
    const std::string_view name = key.as_string();
    const Value old = FieldAt(from, {name});
    if (doc::DataEqual(old, value)) continue;
    Value below = value.is_map() ? ChangedFields(old, value, arena) : Value::EmptyMap();
    // Whoever adds a map owns the map itself, also when others have taken all its keys.
    if (old.is_null() && (name == "data" || name == "labels" || name == "annotations"))
      below = doc::WithEntry(arena, below, ".", Value::EmptyMap());
    if (!value.is_map() || below.size() != 0) out.Set(arena.Join({"f:", name}), below);
  }
  return out.Build(arena);
}

// The fields of `owned` that `to` still has, with the value that they have in `from`.
Value UnchangedFields(const Value& owned, const Value& from, const Value& to, base::Arena& arena) {
  doc::MapBuilder out;
  for (const auto& [key, below] : owned.as_map()) {
    if (!key.as_string().starts_with("f:")) {
      out.Set(key, below);
      continue;
    }
    const std::string_view name = key.as_string().substr(2);
    const Value old = FieldAt(from, {name});
    const Value now = FieldAt(to, {name});
    if (doc::DataEqual(old, now)) {
      out.Set(key, below);
    } else if (now.is_map()) {
      if (const Value rest = UnchangedFields(below, old, now, arena); rest.size() != 0)
        out.Set(key, rest);
    }
  }
  return out.Build(arena);
}

// Returns the fields that an apply of this content owns, in the form of fieldsV1.
Value FieldsOfManifest(const Value& content, base::Arena& arena) {
  doc::MapBuilder out;
  for (const auto& [key, value] : content.as_map()) {
    if (value.is_map() && value.size() == 0) continue;
    out.Set(arena.Join({"f:", key.as_string()}),
            value.is_map() ? FieldsOfManifest(value, arena) : Value::EmptyMap());
  }
  return out.Build(arena);
}

// Returns `value` without the leaves of `owned` that are in none of the sets `kept`.
Value WithoutFields(Value value, const Value& owned, std::span<const Value> kept,
                    base::Arena& arena) {
  for (const auto& [key, below] : owned.as_map()) {
    if (!key.as_string().starts_with("f:")) continue;
    const std::string_view name = key.as_string().substr(2);
    std::vector<Value> kept_below;
    for (const Value& set : kept) {
      if (const Value* fields = set.Find(key.as_string())) kept_below.push_back(*fields);
    }
    if (const Value member = FieldAt(value, {name}); member.is_map()) {
      value = doc::WithEntry(arena, value, name, WithoutFields(member, below, kept_below, arena));
    } else if (kept_below.empty()) {
      value = doc::WithoutEntry(arena, value, name);
    }
  }
  return value;
}

auto EntriesOf(const Value& object) {
  return doc::Items(MapAt(object, "metadata"), "managedFields");
}

bool IsApplyOf(const Value& entry, std::string_view manager) {
  return entry.StringAt("manager") == manager && entry.StringAt("operation") == "Apply";
}

}  // namespace

Value Applied(const Value& before, const Value& manifest, std::string_view manager,
              base::Arena& arena) {
  Value owned = Value::EmptyMap();
  std::vector<Value> kept = {FieldsOfManifest(OwnedPart(manifest, arena), arena)};
  for (const Value& entry : EntriesOf(before))
    (IsApplyOf(entry, manager) ? owned : kept.emplace_back()) = MapAt(entry, "fieldsV1");
  return patch::ApplyMergePatch(arena, WithoutFields(before, owned, kept, arena), manifest);
}

bool Conflicts(const Value& before, const Value& after, std::string_view manager,
               base::Arena& arena) {
  return std::ranges::any_of(EntriesOf(before), [&](const Value& entry) {
    const Value owned = MapAt(entry, "fieldsV1");
    return !IsApplyOf(entry, manager) &&
           !doc::DataEqual(owned, UnchangedFields(owned, before, after, arena));
  });
}

Value ManagedFieldsAfterApply(const Value& before, const Value& after, const Value& manifest,
                              std::string_view manager, std::string_view time, base::Arena& arena) {
  const Value from = OwnedPart(before, arena);
  const Value to = OwnedPart(after, arena);
  const Value own = FieldsOfManifest(OwnedPart(manifest, arena), arena);
  doc::ListBuilder out;
  for (const Value& entry : EntriesOf(before)) {
    if (IsApplyOf(entry, manager)) {
      if (doc::DataEqual(from, to) && doc::DataEqual(MapAt(entry, "fieldsV1"), own))
        return FieldAt(before, {"metadata", "managedFields"});
    } else if (const Value kept = UnchangedFields(MapAt(entry, "fieldsV1"), from, to, arena);
               kept.size() != 0) {
      out.Add(doc::WithEntry(arena, entry, "fieldsV1", kept));
    }
  }
  out.Add(MapWithoutUnset(arena, {{"manager", manager},
                                  {"operation", "Apply"},
                                  {"time", doc::DataEqual(from, to) ? std::string_view() : time},
                                  {"fieldsV1", own}}));
  return out.Build(arena);
}

Value ManagedFieldsAfter(const Value& before, const Value& after, std::string_view manager,
                         std::string_view subresource, std::string_view time, base::Arena& arena) {
  const Value from = OwnedPart(before, arena);
  const Value to = OwnedPart(after, arena);
  Value own = ChangedFields(from, to, arena);
  const bool has_changed = own.size() != 0;
  doc::ListBuilder out;
  for (const Value& entry : EntriesOf(after)) {
    const Value kept = UnchangedFields(MapAt(entry, "fieldsV1"), from, to, arena);
    if (has_changed && entry.StringAt("manager") == manager && !IsApplyOf(entry, manager) &&
        entry.StringAt("subresource") == subresource) {
      own = patch::ApplyMergePatch(arena, kept, own);
    } else if (kept.size() != 0) {
      out.Add(doc::WithEntry(arena, entry, "fieldsV1", kept));
    }
  }
  if (has_changed) {
    out.Add(MapWithoutUnset(arena, {{"manager", manager},
                                    {"operation", "Update"},
                                    {"time", subresource == "scale" ? std::string_view() : time},
                                    {"fieldsV1", own},
                                    {"subresource", subresource}}));
  }
  return out.size() == 0 ? Value() : out.Build(arena);
}

}  // namespace portcullis::simulation
