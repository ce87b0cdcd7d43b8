#include "apiserver/convert.h"

#include <array>
#include <vector>

#include "apiserver/autoscaler_versions.h"
#include "apiserver/defaulting/defaulting.h"
#include "doc/edit.h"

namespace portcullis::apiserver {
namespace {

doc::Value Text(std::string_view text) { return doc::Value::String(text); }

doc::Value WithVersion(const doc::Value& object, const match::GroupVersionKind& to,
                       base::Arena& arena) {
  const std::string version = match::ApiVersionString(to.group, to.version);
  return doc::WithEntry(arena, object, "apiVersion", doc::MakeString(arena, version));
}

// Member names of core/v1 Events and those of events.k8s.io/v1.
constexpr std::array<std::array<std::string_view, 2>, 7> kEventNames = {{
    {"involvedObject", "regarding"},
    {"message", "note"},
    {"source", "deprecatedSource"},
    {"firstTimestamp", "deprecatedFirstTimestamp"},
    {"lastTimestamp", "deprecatedLastTimestamp"},
    {"count", "deprecatedCount"},
    {"reportingComponent", "reportingController"},
}};

doc::Value RenameEvent(const doc::Value& object, std::size_t from, base::Arena& arena) {
  std::vector<doc::MapEntry> entries(object.as_map().begin(), object.as_map().end());
  for (doc::MapEntry& entry : entries) {
    for (const auto& names : kEventNames) {
      if (entry.key.as_string() == names[from]) {
        entry.key = Text(names[1 - from]);
        break;
      }
    }
  }
  return doc::MakeMap(arena, entries);
}

}  // namespace

std::optional<doc::Value> ConvertObject(const doc::Value& object,
                                        const match::GroupVersionKind& from,
                                        const match::GroupVersionKind& to,
                                        const schema::TypeTable* types, base::Arena& arena) {
  if (from == to || !object.is_map()) return object;
  if (from.kind == "HorizontalPodAutoscaler" && to.kind == from.kind &&
      from.group == "autoscaling" && to.group == from.group) {
    if (to.version == "v1") return AutoscalerToV1(WithVersion(object, to, arena), arena);
    if (from.version == "v1") return AutoscalerToV2(WithVersion(object, to, arena), arena);
    return WithVersion(object, to, arena);
  }
  if (from.kind == "Event" && to.kind == "Event") {
    return RenameEvent(WithVersion(object, to, arena), from.group.empty() ? 0 : 1, arena);
  }
  const schema::Kind* kind =
      types == nullptr ? nullptr : types->FindDeclared(to.group, to.version, to.kind);
  if (kind != nullptr && from.group == to.group && from.kind == to.kind) {
    // A version that no server has any more, such as apps/v1beta1, comes from files only. What
    // policies ask for stands there in the same places.
    const bool is_gone = types->FindDeclared(from.group, from.version, from.kind) == nullptr;
    if (kind->custom || is_gone) return WithVersion(object, to, arena);
  }
  return std::nullopt;
}

namespace {

using doc::Value;

constexpr int kConvertMaxDepth = 1000;

// Puts back what defaulting drops: a custom resource keeps undeclared fields until it is stored.
Value KeepUnknown(base::Arena& arena, const Value& written, const Value& defaulted, int depth) {
  if (depth > kConvertMaxDepth) return written;
  if (written.is_map() && defaulted.is_map() && written.map_rep() == defaulted.map_rep()) {
    return defaulted;
  }
  if (written.is_list() && defaulted.is_list() && written.size() == defaulted.size()) {
    std::vector<Value> items(defaulted.as_list().begin(), defaulted.as_list().end());
    for (std::size_t i = 0; i < items.size(); ++i) {
      items[i] = KeepUnknown(arena, written.as_list()[i], items[i], depth + 1);
    }
    return doc::MakeList(arena, items);
  }
  if (!written.is_map() || !defaulted.is_map()) return defaulted;
  doc::MapBuilder out(defaulted);
  for (const doc::MapEntry& entry : written.as_map()) {
    const Value* known = defaulted.FindKey(entry.key);
    out.Set(entry.key,
            known == nullptr ? entry.value : KeepUnknown(arena, entry.value, *known, depth + 1));
  }
  return out.Build(arena);
}

}  // namespace

Value CompleteMutated(const Value& object, const match::GroupVersionKind& kind,
                      const schema::TypeTable* types, base::Arena& arena) {
  const schema::TypeTable& table = types != nullptr ? *types : schema::TypeTable::Builtin();
  const schema::Kind* known = table.FindKind(kind.group, kind.version, kind.kind);
  if (known == nullptr) return object;
  DefaultOptions options;
  options.namespace_name = {};
  options.plugins = false;
  const Value defaulted = Default(object, table, arena, options);
  if (!known->custom) return defaulted;
  const Value kept = KeepUnknown(arena, object, defaulted, 0);
  // The schema of a custom resource says nothing about metadata, and its Go type is not read again.
  const Value* metadata = object.Find("metadata");
  return metadata == nullptr ? kept : doc::WithEntry(arena, kept, "metadata", *metadata);
}

}  // namespace portcullis::apiserver
