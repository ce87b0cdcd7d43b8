#include "server/crd_schemas.h"

#include <cstddef>
#include <string_view>
#include <utility>

#include "base/shrink.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "go/encoding.h"
#include "json/json.h"
#include "kube/reflector.h"

namespace portcullis::server {
namespace {

using doc::Value;

// Returns the OpenAPI schema without descriptions, examples and CEL validation rules.
Value WithoutProse(const Value& schema, base::Arena& arena) {
  if (!schema.is_map()) return schema;
  doc::MapBuilder out;
  for (const auto& [key, value] : schema.as_map()) {
    const std::string_view keyword = key.as_string();
    if (keyword == "description" || keyword == "example" || keyword == "x-kubernetes-validations")
      continue;
    if (keyword == "properties" && value.is_map()) {
      doc::MapBuilder properties;
      for (const auto& [name, property] : value.as_map())
        properties.Set(name, WithoutProse(property, arena));
      out.Set(key, properties.Build(arena));
    } else {
      const bool is_schema =
          keyword == "items" || keyword == "additionalProperties" || keyword == "openAPIV3Schema";
      out.Set(key, is_schema ? WithoutProse(value, arena) : value);
    }
  }
  return out.Build(arena);
}

}  // namespace

std::string CrdText(const Value& crd, bool with_schemas) {
  base::Arena arena;
  const Value* found = doc::Member(crd, "spec");
  const Value spec = found != nullptr && found->is_map() ? *found : Value::EmptyMap();
  const Value anything = *json::Parse(
      R"({"openAPIV3Schema":{"type":"object","x-kubernetes-preserve-unknown-fields":true}})",
      arena);
  doc::ListBuilder versions;
  for (const Value& version : doc::Items(spec, "versions")) {
    if (!version.is_map()) continue;
    const Value* schema = with_schemas ? doc::Member(version, "schema") : nullptr;
    versions.Add(
        doc::WithEntry(arena, doc::WithoutEntry(arena, version, "additionalPrinterColumns"),
                       "schema", schema == nullptr ? anything : WithoutProse(*schema, arena)));
  }
  doc::MapBuilder out;
  out.Set("apiVersion", Value::String("apiextensions.k8s.io/v1"));
  out.Set("kind", Value::String("CustomResourceDefinition"));
  out.Set("metadata", doc::WithEntry(arena, Value::EmptyMap(), "name",
                                     Value::String(kube::MetadataField(crd, "name"))));
  // The conversion webhook is left out, so that a change to its address or CA does not cause a
  // reload of the policies.
  const Value lean = doc::RemoveAt(arena, spec, doc::Path{"conversion", "webhook"}).value_or(spec);
  out.Set("spec", doc::WithEntry(arena, lean, "versions", versions.Build(arena)));
  return json::ToString(out.Build(arena));
}

void StoreCrd(const Value& crd, controllers::ClusterObject& out) {
  out.text = CrdText(crd, false);
  out.packed = go::GzipCompress(CrdText(crd, true));
  base::ShrinkToFit(out.packed);
}

CrdSchemas::CrdSchemas(std::shared_ptr<const schema::TypeTable> types,
                       std::span<const std::shared_ptr<const controllers::ClusterObject>> objects)
    : types_(std::move(types)) {
  for (const auto& object : objects) {
    if (!object->packed.empty()) crds_[object->path.substr(object->path.rfind('/') + 1)] = object;
  }
}

std::shared_ptr<const schema::TypeTable> CrdSchemas::TypesFor(
    const match::GroupVersionResource& resource) const {
  constexpr std::size_t kMaxUnpacked = 16;
  constexpr std::size_t kMaxSize = std::size_t{16} << 20;
  if (!resource.group.contains('.')) return nullptr;
  const auto crd = crds_.find(std::string(resource.resource).append(".").append(resource.group));
  if (crd == crds_.end()) return nullptr;
  const std::lock_guard lock(mutex_);
  if (const auto known = unpacked_.find(crd->first); known != unpacked_.end()) return known->second;
  const base::Result<std::string> text = go::GzipDecompress(crd->second->packed, kMaxSize);
  if (!text.ok()) return nullptr;
  base::Arena arena;
  auto types = std::make_shared<schema::TypeTable>(types_.get());
  if (!types->AddCrd(*json::Parse(*text, arena, {.input_outlives = true})).empty()) types = nullptr;
  if (unpacked_.size() == kMaxUnpacked) unpacked_.clear();
  return unpacked_[crd->first] = std::move(types);
}

schema::ClusterSchemaSource CrdSchemas::SourceOf(std::shared_ptr<const CrdSchemas> crds,
                                                 schema::ClusterSchemaSource published) {
  return [crds = std::move(crds), published = std::move(published)](
             schema::GroupVersion version, std::string_view name) -> schema::ClusterSchema {
    const schema::Kind* kind = crds->types_->FindKind(version.group, version.version, name);
    const auto types = kind == nullptr || !kind->custom
                           ? nullptr
                           : crds->TypesFor({kind->group, kind->version, kind->plural});
    kind = types == nullptr ? nullptr : types->FindKind(version.group, version.version, name);
    if (kind != nullptr) return {.root = {types, kind->schema}};
    return published ? published(version, name) : schema::ClusterSchema();
  };
}

}  // namespace portcullis::server
