#include "background/cluster/objects.h"

#include <algorithm>
#include <charconv>
#include <string>
#include <vector>

#include "go/time.h"
#include "json/json.h"
#include "webhooks/route.h"

namespace portcullis::background {

using doc::Value;

Value WithMetadata(const Value& object, std::string_view field, const Value& value,
                   base::Arena& arena) {
  const Value metadata = MapAt(object, "metadata");
  return doc::WithEntry(arena, object, "metadata",
                        value.is_null() ? doc::WithoutEntry(arena, metadata, field)
                                        : doc::WithEntry(arena, metadata, field, value));
}

Value ContentOf(const Value& object, base::Arena& arena) {
  if (!object.is_map()) return Value::EmptyMap();
  doc::MapBuilder metadata;
  for (const std::string_view field : {"labels", "annotations", "ownerReferences", "finalizers"}) {
    const Value value = FieldAt(object, {"metadata", field});
    if ((value.is_map() || value.is_list()) && value.size() != 0) metadata.Set(field, value);
  }
  doc::MapBuilder out(object);
  for (const std::string_view field : {"apiVersion", "kind", "status"}) out.Remove(field);
  out.Set("metadata", metadata.Build(arena));
  return out.Build(arena);
}

std::uint64_t HashOf(const Value& value) {
  const std::string digest = webhooks::ShortDigest(json::ToString(value, {.sort_keys = true}), 15);
  std::uint64_t out = 0;
  std::from_chars(digest.data(), digest.data() + digest.size(), out, 16);
  return out;
}

std::uint64_t ContentHash(const Value& object) {
  base::Arena arena;
  return HashOf(ContentOf(object, arena));
}

bool Covers(const Value& whole, const Value& part) {
  if (part.is_null()) return true;
  if (part.is_map()) {
    return (whole.is_map() || whole.is_null()) &&
           std::ranges::all_of(part.as_map(), [&](const doc::MapEntry& entry) {
             return entry.key.is_string() &&
                    Covers(FieldAt(whole, {entry.key.as_string()}), entry.value);
           });
  }
  if (whole.is_null()) return (part.is_list() || part.is_string()) && part.size() == 0;
  if (part.is_list())
    return whole.is_list() && std::ranges::equal(whole.as_list(), part.as_list(), Covers);
  return doc::DataEqual(whole, part);
}

std::int64_t SecondsOf(std::string_view timestamp) {
  const auto time = go::ParseRfc3339(timestamp, go::TimeRules::kLenient);
  return time ? time->seconds : 0;
}

Moment CreationOf(const Value& object) {
  Moment out{SecondsOf(MetadataField(object, "creationTimestamp")), 0};
  const std::string_view version = MetadataField(object, "resourceVersion");
  std::from_chars(version.data(), version.data() + version.size(), out.version);
  return out;
}

bool IsControllersManager(std::string_view manager) {
  return manager == kFieldManager || manager == "background-controller" ||
         manager.starts_with("kyverno");
}

LastWrite LastWriteOf(const Value& object) {
  LastWrite out;
  for (const Value& entry : doc::Items(MapAt(object, "metadata"), "managedFields")) {
    if (entry.StringAt("subresource") == "status") continue;
    const std::int64_t time = SecondsOf(entry.StringAt("time"));
    out.by_anyone = std::max(out.by_anyone, time);
    if (!IsControllersManager(entry.StringAt("manager")))
      out.by_others = std::max(out.by_others, time);
  }
  if (out.by_anyone == 0) out.by_anyone = out.by_others = CreationOf(object).seconds;
  return out;
}

}  // namespace portcullis::background
