#include "apiserver/stored.h"

#include "apiserver/complete.h"
#include "apiserver/convert.h"
#include "apiserver/defaulting/defaulting.h"
#include "doc/edit.h"

namespace portcullis::apiserver {
namespace {

// Objects of a cluster have been there for long, whenever a run takes place.
constexpr std::string_view kCreatedLongAgo = "2000-01-01T00:00:00Z";

doc::Value MetadataOf(const doc::Value& object) {
  const doc::Value* metadata = object.Find("metadata");
  return metadata != nullptr && metadata->is_map() ? *metadata : doc::Value::EmptyMap();
}

const schema::Kind* StorageVersion(const schema::Kind& kind, const schema::TypeTable& types) {
  for (const schema::Kind* version : types.EquivalentVersions(kind.group, kind.plural)) {
    if (version->storage) return version;
  }
  return &kind;
}

// Without a webhook a conversion changes the version and drops what the new one does not know.
// Defaults are those of the version in which an object is submitted, and of the stored one.
doc::Value ConvertCustom(const doc::Value& object, const schema::Kind& to,
                         const schema::TypeTable& types, bool defaults, base::Arena& arena) {
  const std::string version = match::ApiVersionString(to.group, to.version);
  if (object.StringAt("apiVersion") == version && !defaults) return object;
  DefaultOptions options;
  options.namespace_name = {};
  options.defaults = defaults;
  return Default(doc::WithEntry(arena, object, "apiVersion", doc::MakeString(arena, version)),
                 types, arena, options);
}

doc::Value InVersion(const doc::Value& object, const schema::Kind& from,
                     std::string_view api_version, const schema::TypeTable& types,
                     base::Arena& arena) {
  const schema::Kind* to = types.FindKind(api_version, from.kind);
  if (from.custom) {
    const schema::Kind* storage = StorageVersion(from, types);
    doc::Value stored = object;
    if (storage != &from) {
      stored = ConvertCustom(ConvertCustom(object, *storage, types, false, arena), *storage, types,
                             true, arena);
    }
    return ConvertCustom(stored, to == nullptr ? from : *to, types, false, arena);
  }
  if (to == nullptr || to == &from) return object;
  return ConvertObject(object, {from.group, from.version, from.kind},
                       {to->group, to->version, to->kind}, &types, arena)
      .value_or(object);
}

}  // namespace

doc::Value AsStored(const doc::Value& object, std::string_view api_version,
                    const schema::TypeTable& types, base::Arena& arena) {
  const schema::Kind* kind = types.FindKindOf(object);
  if (kind == nullptr || kind->schema == nullptr || kind->plural.empty()) return object;
  DefaultOptions options;
  options.now = kCreatedLongAgo;
  doc::Value out = Default(object, types, arena, options);
  if (MetadataOf(object).StringAt("uid").empty()) {
    match::AdmissionRequest creation;
    creation.object = object;
    out = ServerFill(out, types, arena, OfflineFacts(creation, kCreatedLongAgo, arena));
    const doc::Value* status = object.Find("status");
    if (status != nullptr && status->is_map() && status->size() > 0) {
      out = doc::WithEntry(arena, out, "status", *status);
    }
    // A creation drops these, but a stored object may be terminating.
    for (const char* name : {"deletionTimestamp", "deletionGracePeriodSeconds"}) {
      if (const doc::Value* given = doc::Member(MetadataOf(object), name))
        out = doc::SetAt(arena, out, doc::Path{"metadata", name}, *given).value_or(out);
    }
  }
  doc::Value metadata = MetadataOf(out);
  if (metadata.Find("resourceVersion") == nullptr) {
    metadata = doc::WithEntry(arena, metadata, "resourceVersion", doc::Value::String("1"));
    out = doc::WithEntry(arena, out, "metadata", metadata);
  }
  if (!kind->custom) {  // what was written and what is read back differ in empty lists
    options.plugins = false;
    options.stored = true;
    out = Default(out, types, arena, options);
  }
  return InVersion(out, *kind, api_version.empty() ? object.StringAt("apiVersion") : api_version,
                   types, arena);
}

}  // namespace portcullis::apiserver
