#include "background/triggers/run/holder_trigger.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "background/cluster/objects.h"
#include "background/triggers/model/downstream.h"
#include "schema/schema.h"

namespace portcullis::background {

using doc::Value;

base::Result<Value> HolderTriggers::ReadObject(ObjectRef& ref, const std::string& uid,
                                               base::Arena& arena) {
  const std::string collection = ref.resource->Path(ref.ns);
  if (ref.name.empty() && !names_.contains(collection)) {
    std::unordered_map<std::string, std::string> names;
    PC_TRY(client_.List(*ref.resource, {.ns = ref.ns, .metadata_only = true, .page_size = 500},
                        [&names](const Value& one) {
                          names.emplace(MetadataField(one, "uid"), MetadataField(one, "name"));
                          return true;
                        }));
    names_[collection] = std::move(names);
  }
  if (ref.name.empty()) ref.name = names_.at(collection)[uid];
  if (ref.name.empty()) return Value();
  PC_ASSIGN(const Value object, client_.Get(ref.Path(), arena));
  return MetadataField(object, "uid") == uid ? object : Value();
}

// Discovery lacks CRDs while an API server starts, and an aggregated API while its server is down.
base::Result<void> HolderTriggers::CheckIsUndefined(const std::string& group,
                                                    const std::string& kind) {
  if (undefined_.contains(kind + "." + group)) return {};
  const std::shared_ptr<const ApiResources> served = client_.resources();
  const ResourcePtr crds = served->Find("apiextensions.k8s.io", {}, "customresourcedefinitions");
  const base::Error unserved = Transient("the kind " + kind + " of its trigger is not served");
  if (crds == nullptr || served->IsStale(group) ||
      schema::TypeTable::Builtin().PreferredKind(group, kind) != nullptr)
    return unserved;
  std::vector<ObjectRef> of_group;
  PC_TRY(client_.List(*crds, {.metadata_only = true, .page_size = 500}, [&](const Value& crd) {
    if (MetadataField(crd, "name").ends_with("." + group))
      of_group.push_back(ObjectRef::Of(crds, crd));
    return true;
  }));
  for (const ObjectRef& ref : of_group) {
    base::Arena arena;
    PC_ASSIGN(const Value crd, client_.Get(ref.Path(), arena));
    const Value spec = MapAt(crd, "spec");
    if (spec.StringAt("group") == group && MapAt(spec, "names").StringAt("kind") == kind)
      return unserved;
  }
  undefined_.insert(kind + "." + group);
  return {};
}

base::Result<HolderTrigger> HolderTriggers::Read(const Value& generated, std::string name,
                                                 const std::vector<ResourcePtr>& versions,
                                                 base::Arena& arena) {
  const std::string group(GenerateLabel(generated, "trigger-group"));
  const std::string kind(GenerateLabel(generated, "trigger-kind"));
  const std::shared_ptr<const ApiResources> served = client_.resources();
  const auto is_of_kind = [&](const ResourcePtr& one) {
    return one->group == group && one->kind == kind;
  };
  HolderTrigger out;
  for (const std::vector<ResourcePtr>* resources : {&served->all(), &versions}) {
    if (const auto found = std::ranges::find_if(*resources, is_of_kind); found != resources->end())
      out.ref.resource = *found;
  }
  base::Result<Value> object = base::Error(base::ErrorCode::kNotFound, "");
  if (out.ref.resource != nullptr) {
    if (out.ref.resource->namespaced) out.ref.ns = GenerateLabel(generated, "trigger-namespace");
    out.ref.name = std::move(name);
    object = ReadObject(out.ref, std::string(GenerateLabel(generated, "trigger-uid")), arena);
  }
  if (!object.ok()) {
    if (object.error().code != base::ErrorCode::kNotFound) return object.error();
    PC_TRY(CheckIsUndefined(group, kind));
    return HolderTrigger{.is_gone_with_crd = true};
  }
  out.object = *object;
  if (!out.object.is_null() || IsBuiltIn(*out.ref.resource)) return out;
  const std::string crd = out.ref.resource->name();
  if (!definitions_.contains(crd)) {
    PC_ASSIGN(const Definition definition, Definition::Read(client_, crd));
    definitions_[crd] = definition;
  }
  const Definition& definition = definitions_.at(crd);
  // A kind without a CRD belongs to an aggregated API, unless the CRD has gone just now.
  if (!definition.exists) {
    PC_TRY(client_.Get(out.ref.resource->Path(out.ref.ns) + "?limit=1", arena));
    return out;
  }
  out.is_gone_with_crd = definition.WasDeletedSince(CreationOf(generated).seconds);
  return out;
}

}  // namespace portcullis::background
