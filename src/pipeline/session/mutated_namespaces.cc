#include "pipeline/session/mutated_namespaces.h"

#include "apiserver/stored.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "schema/schema.h"
#include "world/kyverno_context.h"

namespace portcullis::pipeline {
namespace {

// Has the mocks and GlobalContextEntries of `documents`, but reads objects from `objects`.
class WithOtherObjects final : public world::DocumentKyvernoContext {
 public:
  WithOtherObjects(const DocumentKyvernoContext& documents, const KyvernoContext& objects)
      : DocumentKyvernoContext(documents, nullptr), objects_(objects) {}

  provider::Lookup GetResource(const provider::ResourceName& resource, std::string_view ns,
                               std::string_view name, base::Arena& arena) const override {
    return objects_.GetResource(resource, ns, name, arena);
  }
  provider::Lookup ListResources(const provider::ResourceName& resource, std::string_view ns,
                                 const doc::Value& labels, base::Arena& arena) const override {
    return objects_.ListResources(resource, ns, labels, arena);
  }

 private:
  const KyvernoContext& objects_;
};

}  // namespace

void MutatedNamespaces::Add(const doc::Value& written, const doc::Value& mutated) {
  const auto stored = [this](const doc::Value& manifest) {
    return apiserver::AsStored(doc::DeepCopy(arena_, manifest), "v1", schema::TypeTable::Builtin(),
                               arena_);
  };
  forms_.emplace(doc::MapAt(written, "metadata").StringAt("name"),
                 std::pair(stored(written), stored(mutated)));
}

const doc::Value* MutatedNamespaces::Of(const doc::Value& found) const {
  if (found.StringAt("kind") != "Namespace") return nullptr;
  const auto [first, last] = forms_.equal_range(doc::MapAt(found, "metadata").StringAt("name"));
  for (auto at = first; at != last; ++at) {
    if (doc::DataEqual(at->second.first, found)) return &at->second.second;
  }
  return nullptr;
}

NamespaceOverlay::NamespaceOverlay(const MutatedNamespaces& mutated,
                                   const provider::Providers& providers)
    : mutated_(mutated), given_(providers), own_(providers) {
  if (mutated.empty()) return;
  own_.namespaces = this;
  own_.kyverno = this;
}

provider::Lookup NamespaceOverlay::Mutated(Lookup answer) const {
  if (const doc::Value* object = mutated_.Of(answer.object)) {
    answer.object = *object;
    ++uses_;
  }
  return answer;
}

provider::Lookup NamespaceOverlay::ListResources(const ResourceName& resource, std::string_view ns,
                                                 const doc::Value& labels,
                                                 base::Arena& arena) const {
  if (!resource.group.empty() || resource.resource != "namespaces")
    return given_.kyverno->ListResources(resource, ns, labels, arena);
  // A mutation may have set the labels by which the policy selects.
  Lookup answer = given_.kyverno->ListResources(resource, ns, {}, arena);
  if (!answer.found()) return answer;
  doc::ListBuilder items;
  for (const doc::Value& item : doc::Items(answer.object, "items")) {
    const doc::Value object = Mutated(Lookup::Found(item)).object;
    if (world::HasLabels(object, labels)) items.Add(object);
  }
  answer.object = doc::WithEntry(arena, answer.object, "items", items.Build(arena));
  return answer;
}

provider::Lookup NamespaceOverlay::ApiPath(std::string_view url_path, base::Arena& arena) const {
  const std::size_t earlier = uses_;
  Lookup own = WithOtherObjects(mutated_.documents(), *this).ApiPath(url_path, arena);
  return uses_ != earlier ? own : given_.kyverno->ApiPath(url_path, arena);
}

provider::Lookup NamespaceOverlay::GlobalReference(std::string_view name,
                                                   std::string_view projection,
                                                   base::Arena& arena) const {
  const std::size_t earlier = uses_;
  Lookup own =
      WithOtherObjects(mutated_.documents(), *this).GlobalReference(name, projection, arena);
  return uses_ != earlier ? own : given_.kyverno->GlobalReference(name, projection, arena);
}

}  // namespace portcullis::pipeline
