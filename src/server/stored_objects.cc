// Converts watched objects into the compact form that the server caches: policies and CRDs as JSON
// text, and the objects that policies read without unneeded metadata.

#include "server/stored_objects.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "base/shrink.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "engine/policy_set.h"
#include "go/url.h"
#include "json/json.h"
#include "server/crd_schemas.h"

namespace portcullis::server {
namespace {

using doc::Value;

// Returns the object with `apiVersion` and `kind`, which the items of a list lack, and without the
// `dropped_metadata` fields.
Value Typed(const lookup::ClusterResource& resource, const Value& object,
            std::initializer_list<std::string_view> dropped_metadata, base::Arena& arena) {
  const Value* found = doc::Member(object, "metadata");
  doc::MapBuilder metadata(found != nullptr && found->is_map() ? *found : Value::EmptyMap());
  for (const std::string_view field : dropped_metadata) metadata.Remove(field);
  doc::MapBuilder out(object);
  out.Set("apiVersion", Value::String(resource.api_version));
  out.Set("kind", Value::String(resource.kind));
  out.Set("metadata", metadata.Build(arena));
  return out.Build(arena);
}

// Returns true for an established CRD that serves a policy kind which we evaluate.
bool DefinesPolicies(const Value& crd) {
  const Value* names = doc::LookupKeys(crd, {"spec", "names"});
  const Value* status = doc::Member(crd, "status");
  if (names == nullptr || status == nullptr) return false;
  const Value spec = doc::FieldAt(crd, "spec");
  const engine::PolicySetBuilder families;
  const auto is_established = [](const Value& condition) {
    return condition.StringAt("type") == "Established" && condition.StringAt("status") == "True";
  };
  const auto is_evaluated = [&](const Value& version) {
    const Value* served = doc::Member(version, "served");
    return served != nullptr && served->is_bool() && served->as_bool() &&
           families.Handles(
               match::ApiVersionString(spec.StringAt("group"), version.StringAt("name")),
               names->StringAt("kind"));
  };
  return std::ranges::any_of(doc::Items(*status, "conditions"), is_established) &&
         std::ranges::any_of(doc::Items(spec, "versions"), is_evaluated);
}

// A cached object that counts against a memory budget for as long as it exists.
struct ChargedObject : lookup::CachedObject {
  std::shared_ptr<base::ByteBudget> budget;
  std::optional<base::ByteBudget::Share> share;
};

// Returns the arena size that a copy of `value` needs. It adds some room for padding, which depends
// on where the arena's blocks end.
std::size_t SizeOfCopy(const Value& value) {
  base::Arena trial;
  doc::DeepCopy(trial, value);
  return trial.bytes_used() + trial.bytes_used() / 64;
}

std::string PluralOf(const lookup::ClusterResource& resource) {
  return resource.path.substr(resource.path.rfind('/') + 1);
}

}  // namespace

StoredDocument StoreDocument(const lookup::ClusterResource& resource, const Value& object,
                             const StoredDocument* previous) {
  const std::string ns(kube::MetadataField(object, "namespace"));
  const std::string name(kube::MetadataField(object, "name"));
  const schema::GroupVersion version = schema::ParseApiVersion(resource.api_version);
  controllers::ClusterObject made;
  made.place = resource.kind + " " + ns + (ns.empty() ? "" : "/") + name;
  made.path = kube::CollectionPath(version.group, version.version, PluralOf(resource), ns) + "/" +
              go::PathEscape(name);
  StoredDocument out;
  if (resource.kind != "CustomResourceDefinition") {
    base::Arena arena;
    made.text = json::ToString(doc::WithoutEntry(
        arena, Typed(resource, object, {"managedFields", "resourceVersion"}, arena), "status"));
    if (const Value* status = doc::Member(object, "status")) out.status = json::ToString(*status);
    base::ShrinkToFit(made.text, out.status);
  } else if (name.ends_with(".kyverno.io")) {  // discovery describes Kyverno's kinds well enough
    out.defines_policies = DefinesPolicies(object);
    return out;
  } else {
    StoreCrd(object, made);
  }
  if (previous != nullptr && *previous->object == made) {
    out.object = previous->object;
  } else {
    out.object = std::make_shared<const controllers::ClusterObject>(std::move(made));
  }
  return out;
}

std::shared_ptr<const lookup::CachedObject> StoreData(
    const lookup::ClusterResource& resource, bool whole,
    const std::shared_ptr<base::ByteBudget>& budget, const Value& object,
    const std::shared_ptr<const lookup::CachedObject>* previous) {
  base::Arena arena;
  const Value kept = whole ? Typed(resource, object, {"managedFields"}, arena)
                           : Typed(resource, object,
                                   {"managedFields", "annotations", "ownerReferences", "uid",
                                    "resourceVersion", "creationTimestamp"},
                                   arena);
  if (previous != nullptr && doc::DataEqual((*previous)->value, kept)) return *previous;
  auto out = std::make_shared<ChargedObject>();
  out->ns = kube::MetadataField(object, "namespace");
  out->name = kube::MetadataField(object, "name");
  out->memory = base::Arena(SizeOfCopy(kept));
  out->value = doc::DeepCopy(out->memory, kept);
  if (budget == nullptr) return out;
  out->budget = budget;
  // The informer's entry takes about as much as the object's own fields.
  const std::size_t bytes = out->memory.bytes_reserved() + 2 * sizeof(ChargedObject);
  return out->share.emplace(*budget).Resize(bytes) ? out : nullptr;
}

std::shared_ptr<lookup::CachedKind> CachedKindOf(const lookup::ClusterResource& resource,
                                                 const DataInformer* informer) {
  auto out = std::make_shared<lookup::CachedKind>();
  const schema::GroupVersion version = schema::ParseApiVersion(resource.api_version);
  out->group = version.group;
  out->version = version.version;
  out->resource = PluralOf(resource);
  out->kind = resource.kind;
  out->ns = resource.ns;
  if (informer == nullptr) return out;
  out->problem = informer->problem();
  out->is_synced = informer->is_synced() && !resource.is_probe;
  for (const auto& [key, entry] : informer->entries()) out->objects.push_back(entry.stored);
  return out;
}

}  // namespace portcullis::server
