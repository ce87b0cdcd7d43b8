#include "server/served_kinds.h"

#include <string_view>
#include <utility>

#include "doc/edit.h"
#include "doc/path.h"
#include "policy/kyverno/common/literals.h"
#include "schema/schema.h"
#include "server/crd_schemas.h"

namespace portcullis::server {
namespace {

using doc::Value;

// Collects the versions of each resource of one group.
class GroupDefinitions : policy::kyverno::DocumentLiterals {
 public:
  GroupDefinitions(std::string_view group, base::Arena& arena)
      : DocumentLiterals(arena), group_(group) {}

  // The preferred version comes first.
  void Add(std::string_view version, const Value& resource) {
    const std::string_view plural = resource.StringAt("resource");
    if (plural.empty() || version.empty() || KindOf(resource).empty() ||
        schema::TypeTable::Builtin().PreferredResource(group_, plural) != nullptr)
      return;
    doc::MapBuilder subresources;
    for (const Value& one : doc::Items(resource, "subresources"))
      subresources.Set(one.StringAt("subresource"), Value::EmptyMap());
    auto& [first, versions] = resources_[plural];
    if (first.is_null()) first = resource;
    versions.Add(Object({{"name", Text(version)},
                         {"served", Value::Bool(true)},
                         {"storage", Value::Bool(versions.size() == 0)},
                         {"subresources", subresources.Build(arena())}}));
  }

  void AddTo(ServedKinds& out, const ServedKinds& previous) const {
    for (const auto& [plural, found] : resources_) {
      const std::string name = std::string(plural).append(".").append(group_);
      const Value names = Object({{"plural", Text(plural)}, {"kind", Text(KindOf(found.first))}});
      const bool is_namespaced = found.first.StringAt("scope") == "Namespaced";
      const Value spec = Object({{"group", Text(group_)},
                                 {"names", names},
                                 {"scope", Text(is_namespaced ? "Namespaced" : "Cluster")},
                                 {"versions", found.second.Build(arena())}});
      controllers::ClusterObject made;
      made.place = "CustomResourceDefinition " + name;
      made.path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/" + name;
      made.text = CrdText(Object({{"metadata", Object({{"name", Text(name)}})}, {"spec", spec}}),
                          /*with_schemas=*/false);
      const auto known = previous.find(name);
      out[name] = known != previous.end() && *known->second == made
                      ? known->second
                      : std::make_shared<const controllers::ClusterObject>(std::move(made));
    }
  }

 private:
  static std::string_view KindOf(const Value& resource) {
    const Value* kind = doc::Member(resource, "responseKind");
    return kind == nullptr ? std::string_view() : kind->StringAt("kind");
  }

  const std::string_view group_;
  // By plural: its entry in the preferred version, and the versions of a CRD.
  std::map<std::string_view, std::pair<Value, doc::ListBuilder>> resources_;
};

}  // namespace

ServedKinds ServedKindsOf(const Value& discovery, const ServedKinds& previous) {
  ServedKinds out;
  for (const Value& group : doc::Items(discovery, "items")) {
    const Value* name = doc::LookupKeys(group, {"metadata", "name"});
    if (name == nullptr || !name->is_string() || name->size() == 0) continue;
    base::Arena arena;
    GroupDefinitions definitions(name->as_string(), arena);
    bool is_stale = false;
    for (const Value& version : doc::Items(group, "versions")) {
      is_stale = is_stale || version.StringAt("freshness") == "Stale";
      for (const Value& resource : doc::Items(version, "resources"))
        definitions.Add(version.StringAt("version"), resource);
    }
    definitions.AddTo(out, previous);
    if (!is_stale) continue;
    for (const auto& known : previous) {
      if (std::string_view(known.first).substr(known.first.find('.') + 1) == name->as_string())
        out.insert(known);
    }
  }
  return out;
}

}  // namespace portcullis::server
