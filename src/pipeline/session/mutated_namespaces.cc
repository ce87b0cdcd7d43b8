#include "pipeline/session/mutated_namespaces.h"

#include <functional>
#include <utility>
#include <vector>

#include "apiserver/stored.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "schema/schema.h"
#include "world/kyverno_context.h"

namespace portcullis::pipeline {
namespace {

// A lookup context that has the mocks and GlobalContextEntries of `documents`, but reads objects
// from `objects`.
class WithOtherObjects final : public world::DocumentKyvernoContext {
 public:
  // `has_more` takes a resource, such as `limitranges`, and returns true if policies have generated
  // objects of it. Such a resource can be listed even if no input file has an object of it.
  WithOtherObjects(const DocumentKyvernoContext& documents, const KyvernoContext& objects,
                   std::function<bool(const provider::ResourceName&)> has_more)
      : DocumentKyvernoContext(documents, nullptr),
        objects_(objects),
        has_more_(std::move(has_more)) {}

  bool HasAll(const provider::ResourceName& resource) const override {
    return has_more_(resource) || DocumentKyvernoContext::HasAll(resource);
  }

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
  std::function<bool(const provider::ResourceName&)> has_more_;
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
                                   const provider::Providers& providers,
                                   const input::Document& viewer,
                                   std::span<const GeneratedLimit* const> hidden)
    : mutated_(mutated), given_(providers), own_(providers) {
  // A Namespace is admitted before anything is generated for it.
  if (!mutated.limits().empty() && viewer.role != input::DocumentRole::kNamespace)
    own_.params = &limits_.emplace(mutated.limits(), given_, LimitViewer{viewer.file, hidden});
  if (mutated.empty() && !limits_) return;
  own_.namespaces = this;
  own_.kyverno = this;
}

std::string_view NamespaceOverlay::GeneratedKindOf(const ResourceName& resource) const {
  if (!limits_ || !resource.group.empty() || resource.version != "v1") return {};
  const schema::Kind* kind = schema::TypeTable::Builtin().FindByName(resource.resource);
  if (kind == nullptr || kind->plural != resource.resource) return {};
  return mutated_.limits().HasKind(kind->kind) ? kind->kind : std::string_view();
}

provider::Lookup NamespaceOverlay::GetResource(const ResourceName& resource, std::string_view ns,
                                               std::string_view name, base::Arena& arena) const {
  if (const std::string_view kind = GeneratedKindOf(resource); !kind.empty()) {
    if (const doc::Value limit = limits_->Generated(kind, ns, name); limit.is_map())
      return Lookup::Found(limit);
  }
  return Mutated(given_.kyverno->GetResource(resource, ns, name, arena));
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
  if (const std::string_view kind = GeneratedKindOf(resource); !kind.empty()) {
    // The given providers fail if the inputs have no object of the kind. The generated objects are
    // listed anyway.
    const Lookup written = given_.kyverno->ListResources(resource, ns, labels, arena);
    const std::span<const doc::Value> given = doc::Items(written.object, "items");
    std::vector<doc::Value> limits(given.begin(), given.end());
    for (const doc::Value& limit : limits_->Generated(kind, ns)) {
      if (world::HasLabels(limit, labels)) limits.push_back(limit);
    }
    if (!written.found()) ++uses_;
    return Lookup::Found(world::ListOf(limits, arena));
  }
  if (!resource.group.empty() || resource.resource != "namespaces")
    return given_.kyverno->ListResources(resource, ns, labels, arena);
  // List all Namespaces and filter afterwards, because a mutation may have set the labels that the
  // policy selects.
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

template <class Ask>
provider::Lookup NamespaceOverlay::AskWithOwnObjects(const Ask& ask) const {
  const auto is_generated = [this](const ResourceName& resource) {
    return !GeneratedKindOf(resource).empty();
  };
  const std::size_t earlier = Uses();
  Lookup own = ask(WithOtherObjects(mutated_.documents(), *this, is_generated));
  return Uses() != earlier ? own : ask(*given_.kyverno);
}

provider::Lookup NamespaceOverlay::ApiPath(std::string_view url_path, base::Arena& arena) const {
  return AskWithOwnObjects(
      [&](const provider::KyvernoContext& context) { return context.ApiPath(url_path, arena); });
}

provider::Lookup NamespaceOverlay::GlobalReference(std::string_view name,
                                                   std::string_view projection,
                                                   base::Arena& arena) const {
  return AskWithOwnObjects([&](const provider::KyvernoContext& context) {
    return context.GlobalReference(name, projection, arena);
  });
}

}  // namespace portcullis::pipeline
