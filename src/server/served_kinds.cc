#include "server/served_kinds.h"

#include <string_view>
#include <utility>
#include <vector>

#include "doc/edit.h"
#include "policy/kyverno/common/literals.h"
#include "schema/schema.h"
#include "server/crd_schemas.h"

namespace portcullis::server {
namespace {

using doc::Value;

// The versions of one resource, the preferred one first.
using ServedVersions = std::vector<const kube::DiscoveredResource*>;

class ServedDefinition : policy::kyverno::DocumentLiterals {
 public:
  explicit ServedDefinition(base::Arena& arena) : DocumentLiterals(arena) {}

  controllers::ClusterObject Of(const std::string& name, const ServedVersions& served) const {
    doc::ListBuilder versions;
    for (const kube::DiscoveredResource* one : served) {
      doc::MapBuilder subresources;
      for (const std::string& subresource : one->subresources)
        subresources.Set(subresource, Value::EmptyMap());
      versions.Add(Object({{"name", Text(one->version)},
                           {"served", Value::Bool(true)},
                           {"storage", Value::Bool(versions.size() == 0)},
                           {"subresources", subresources.Build(arena())}}));
    }
    const kube::DiscoveredResource& first = *served.front();
    const Value names = Object({{"plural", Text(first.plural)}, {"kind", Text(first.kind)}});
    const Value spec = Object({{"group", Text(first.group)},
                               {"names", names},
                               {"scope", Text(first.namespaced ? "Namespaced" : "Cluster")},
                               {"versions", versions.Build(arena())}});
    controllers::ClusterObject out;
    out.place = "CustomResourceDefinition " + name;
    out.path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/" + name;
    out.text = CrdText(Object({{"metadata", Object({{"name", Text(name)}})}, {"spec", spec}}),
                       /*with_schemas=*/false);
    return out;
  }
};

}  // namespace

ServedKinds ServedKindsOf(const kube::ApiDiscovery& discovery, const ServedKinds& previous) {
  std::map<std::string, ServedVersions> found;
  for (const kube::DiscoveredResource& one : discovery.resources()) {
    if (!one.group.empty() && !one.plural.empty() && !one.version.empty() && !one.kind.empty() &&
        schema::TypeTable::Builtin().PreferredResource(one.group, one.plural) == nullptr)
      found[one.plural + "." + one.group].push_back(&one);
  }
  ServedKinds out;
  for (const auto& [name, versions] : found) {
    base::Arena arena;
    controllers::ClusterObject made = ServedDefinition(arena).Of(name, versions);
    const auto known = previous.find(name);
    if (known != previous.end() && *known->second == made) {
      out[name] = known->second;
    } else {
      out[name] = std::make_shared<const controllers::ClusterObject>(std::move(made));
    }
  }
  for (const auto& known : previous) {
    const std::string_view group = std::string_view(known.first).substr(known.first.find('.') + 1);
    if (discovery.stale_groups().contains(group)) out.insert(known);
  }
  return out;
}

}  // namespace portcullis::server
