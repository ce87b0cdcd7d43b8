#include "world/kyverno_context.h"

#include <algorithm>

#include "doc/edit.h"
#include "doc/path.h"
#include "engine/manifest.h"
#include "schema/names.h"
#include "schema/schema.h"
#include "world/lookups.h"

namespace portcullis::world {
namespace {

using doc::Value;
using provider::Lookup;
using provider::ResourceName;

std::string ApiVersion(std::string_view group, std::string_view version) {
  std::string text(group);
  if (!group.empty()) text += '/';
  return text.append(version);
}

}  // namespace

bool HasLabels(const Value& object, const Value& wanted) {
  if (!wanted.is_map()) return true;
  const Value* labels = doc::LookupKeys(object, {"metadata", "labels"});
  for (const doc::MapEntry& entry : wanted.as_map()) {
    const Value* label =
        labels != nullptr && entry.key.is_string() ? labels->Find(entry.key.as_string()) : nullptr;
    if (label == nullptr || !label->is_string() || !entry.value.is_string() ||
        label->as_string() != entry.value.as_string()) {
      return false;
    }
  }
  return true;
}

Value ListOf(std::span<const Value> items, base::Arena& arena) {
  const doc::MapEntry entries[] = {{Value::String("items"), doc::MakeList(arena, items)}};
  return doc::MakeMap(arena, entries);
}

// ---- objects --------------------------------------------------------------------------------

DocumentKyvernoContext::Target DocumentKyvernoContext::Find(const ResourceName& resource) const {
  Target target;
  target.kind = types_.FindResource(resource.group, resource.version, resource.resource);
  if (target.kind != nullptr) {
    target.key = {std::string(resource.group), std::string(resource.version),
                  std::string(target.kind->kind)};
    const auto it = data_->objects_.find(target.key);
    if (it != data_->objects_.end()) target.objects = &it->second;
    return target;
  }
  const KindKey first{std::string(resource.group), std::string(resource.version), std::string()};
  for (auto it = data_->objects_.lower_bound(first); it != data_->objects_.end(); ++it) {
    const auto& [group, version, kind] = it->first;
    if (group != resource.group || version != resource.version) break;
    if (engine::GuessPlural(kind) != resource.resource) continue;
    target.key = it->first;
    target.kind = types_.FindKind(group, version, kind);
    target.objects = &it->second;
    return target;
  }
  return target;
}

// Whether an object that names the namespace `own` is found in `ns`: cluster-scoped objects are in
// none, and namespaced ones that name none are in `default`.
bool DocumentKyvernoContext::IsIn(const Target& target, const std::string& own,
                                  std::string_view ns) const {
  if (target.kind != nullptr && !target.kind->namespaced) return ns.empty();
  if (own == ns) return !own.empty() || target.kind == nullptr;
  return own.empty() && ns == DefaultNamespace();
}

const HeldChain* DocumentKyvernoContext::FindIn(const Target& target, std::string_view ns,
                                                std::string_view name) const {
  if (target.objects == nullptr) return nullptr;
  for (const std::string_view own : {ns, std::string_view()}) {
    const auto it = target.objects->find({std::string(own), std::string(name)});
    if (it != target.objects->end() && IsIn(target, it->first.first, ns)) return &it->second;
  }
  // A cluster-scoped object may have been written with a namespace.
  if (target.kind == nullptr || target.kind->namespaced || !ns.empty()) return nullptr;
  for (const auto& [key, objects] : *target.objects) {
    if (key.second == name) return &objects;
  }
  return nullptr;
}

const HeldObject& DocumentKyvernoContext::Chosen(const HeldChain& objects) const {
  return from_ == nullptr ? *objects.first : from_->Get(objects);
}

// The object as a server would give it.
Value DocumentKyvernoContext::Served(const Target& target, const HeldObject& held, bool as_written,
                                     base::Arena& arena) const {
  const Value object = as_written ? held.written : data_->held_.Stored(held, {});
  const Value* metadata = object.Find("metadata");
  if (target.kind == nullptr || !target.kind->namespaced || metadata == nullptr ||
      metadata->Find("namespace") != nullptr) {
    return object;
  }
  return doc::WithEntry(
      arena, object, "metadata",
      doc::WithEntry(arena, *metadata, "namespace", Value::String(DefaultNamespace())));
}

bool DocumentKyvernoContext::HasAll(const ResourceName& resource) const {
  return data_->options_.complete || Find(resource).objects != nullptr;
}

// The version in which objects of the kind are given, when it is not the one that was asked for.
std::string DocumentKyvernoContext::OtherVersion(const Target& target) const {
  const auto& [wanted_group, wanted_version, wanted_kind] = target.key;
  for (const auto& [key, objects] : data_->objects_) {
    const auto& [group, version, kind] = key;
    if (group == wanted_group && kind == wanted_kind && version != wanted_version &&
        !objects.empty())
      return version;
  }
  return {};
}

bool DocumentKyvernoContext::IsUndescribed(const Target& target) const {
  return data_->options_.strict && target.objects == nullptr &&
         std::ranges::all_of(data_->objects_, [](const auto& kind) { return kind.second.empty(); });
}

Lookup DocumentKyvernoContext::UnknownList(const ResourceName& resource) const {
  const schema::Kind* kind = Find(resource).kind;
  Lookup out = Lookup::Unknown();
  out.error =
      "no cluster and no context data are given; if there are no such objects, add `{apiVersion: " +
      ApiVersion(resource.group, resource.version) +
      ", kind: " + std::string(kind == nullptr ? "KIND" : kind->kind) +
      "List, items: []}` to spec.resources of a Context file";
  return out;
}

Lookup DocumentKyvernoContext::GetResource(const ResourceName& resource, std::string_view ns,
                                           std::string_view name, base::Arena& arena) const {
  const Target target = Find(resource);
  if (IsUndescribed(target)) return Lookup::Unknown();
  if (!resource.subresource.empty() && resource.subresource != "status") {
    return Lookup::Failed(std::string(resource.resource)
                              .append("/")
                              .append(resource.subresource)
                              .append(" is not available offline"));
  }
  if (const HeldChain* objects = FindIn(target, ns, name)) {
    return Lookup::Found(Served(target, Chosen(*objects), resource.as_written, arena));
  }
  const std::string other = OtherVersion(target);
  if ((target.objects == nullptr || target.objects->empty()) && !other.empty()) {
    return Lookup::Failed(std::string(resource.resource)
                              .append(" are given as ")
                              .append(ApiVersion(resource.group, other))
                              .append(", not as ")
                              .append(ApiVersion(resource.group, resource.version)));
  }
  // Without its CRD a resource may still exist, but not under a name that no server can have.
  const bool may_exist = !resource.group.empty() && schema::IsDns1123Label(resource.resource);
  if (target.kind == nullptr && target.objects == nullptr && !may_exist) {
    const schema::Kind* meant = types_.FindByName(resource.resource);
    return Lookup::Failed(std::string(resource.resource) + " resource not found" +
                          (meant == nullptr || meant->plural == resource.resource
                               ? ""
                               : "; did you mean " + std::string(meant->plural) + "?"));
  }
  return Lookup::NotFound();
}

Lookup DocumentKyvernoContext::ListResources(const ResourceName& resource, std::string_view ns,
                                             const Value& labels, base::Arena& arena) const {
  const Target target = Find(resource);
  if (IsUndescribed(target)) return UnknownList(resource);
  if (target.objects == nullptr || target.objects->empty()) {
    const std::string other = OtherVersion(target);
    if (!other.empty()) {
      return Lookup::Failed(std::string(resource.resource)
                                .append(" are given as ")
                                .append(ApiVersion(resource.group, other))
                                .append(", not as ")
                                .append(ApiVersion(resource.group, resource.version)));
    }
    if (target.kind == nullptr && target.objects == nullptr) {
      return Lookup::Failed(std::string(resource.resource).append(" resource not found"));
    }
    // A rule that only changes or copies what it finds checks nothing.
    if (data_->options_.lists_only_given && !resource.as_written && !HasAll(resource))
      return UnknownList(resource);
    return Lookup::Found(ListOf({}, arena));
  }
  const auto& [group, version, kind] = target.key;
  const std::string api_version = ApiVersion(group, version);
  std::vector<Value> items;
  for (const auto& [key, objects] : *target.objects) {
    if (!ns.empty() && !IsIn(target, key.first, ns)) continue;
    const HeldObject* held =
        from_ == nullptr ? objects.first : from_->Listed(objects, api_version, kind);
    if (held == nullptr) continue;
    const Value object = Served(target, *held, resource.as_written, arena);
    if (HasLabels(object, labels)) items.push_back(object);
  }
  return Lookup::Found(ListOf(items, arena));
}

Lookup DocumentKyvernoContext::PostResource(const ResourceName&, std::string_view, const Value&,
                                            base::Arena&) const {
  return Lookup::Failed("resource.post is not available offline");
}

Lookup DocumentKyvernoContext::ResourceOfKind(std::string_view group, std::string_view version,
                                              std::string_view kind, base::Arena& arena) const {
  std::string plural;
  if (const schema::Kind* known = types_.FindKind(group, version, kind)) {
    plural = known->plural;
  } else if (data_->objects_.count({std::string(group), std::string(version), std::string(kind)}) !=
             0) {
    plural = engine::GuessPlural(kind);
  }
  if (plural.empty()) {
    return Lookup::Failed(std::string("no matches for kind \"")
                              .append(kind)
                              .append("\" in version \"")
                              .append(ApiVersion(group, version))
                              .append("\""));
  }
  const doc::MapEntry entries[] = {
      {Value::String("group"), doc::MakeString(arena, group)},
      {Value::String("version"), doc::MakeString(arena, version)},
      {Value::String("resource"), doc::MakeString(arena, plural)},
  };
  return Lookup::Found(doc::MakeMap(arena, entries));
}

std::optional<bool> DocumentKyvernoContext::Namespaced(std::string_view api_version,
                                                       std::string_view kind) const {
  const schema::Kind* known = types_.FindKind(api_version, kind);
  if (known == nullptr) return std::nullopt;
  return known->namespaced;
}

// ---- HTTP, global context, images -----------------------------------------------------------

Lookup DocumentKyvernoContext::Http(const provider::HttpCall& call, base::Arena& arena) const {
  auto mock = data_->mocks_.find(std::string(call.method).append(":").append(call.url));
  if (mock == data_->mocks_.end()) mock = data_->mocks_.find(call.url);
  if (mock == data_->mocks_.end()) {
    return Lookup::Failed(std::string("no mock for ")
                              .append(call.method)
                              .append(" ")
                              .append(call.url)
                              .append(" (offline)"));
  }
  // Mocks are wrapped, live answers merged: both ways of writing a policy work.
  const Value& body = mock->second.body;
  doc::MapBuilder answer;
  answer.Set("body", body);
  answer.Set("statusCode", Value::Int(mock->second.status));
  if (body.is_map()) {
    for (const doc::MapEntry& entry : body.as_map()) {
      if (entry.key.is_string() && answer.Find(entry.key.as_string()) == nullptr) {
        answer.Set(entry.key, entry.value);
      }
    }
  }
  return Lookup::Found(answer.Build(arena));
}

std::map<std::string, std::vector<std::string>> DocumentKyvernoContext::EntryCalls() const {
  std::map<std::string, std::vector<std::string>> out;
  for (const auto& [name, entry] : data_->entries_) {
    if (!entry.call.empty()) out[entry.call].push_back(name);
  }
  return out;
}

Lookup DocumentKyvernoContext::GlobalReference(std::string_view name, std::string_view projection,
                                               base::Arena& arena) const {
  const auto it = data_->entries_.find(name);
  if (it == data_->entries_.end()) return Lookup::NotFound();
  const GlobalEntry& entry = it->second;
  Value data = entry.data;
  if (Lookup answer = entry.call.empty() ? Lookup::Unknown() : EntryResponse(entry.call, arena);
      answer.state != Lookup::State::kUnknown) {
    if (!answer.found()) return answer;
    data = answer.object;
  } else if (!entry.problem.empty()) {
    return Lookup::Failed(entry.problem);
  }
  if (entry.lists_objects) {
    const ResourceName resource{entry.group, entry.version, entry.resource, {}};
    Lookup listed = ListResources(resource, entry.ns, {}, arena);
    if (listed.state == Lookup::State::kUnknown) return Lookup::Failed(std::move(listed.error));
    if (!listed.found()) return listed;
    data = *listed.object.Find("items");
  }
  if (projection.empty()) return Lookup::Found(data);
  for (const auto& [known, expression] : entry.projections) {
    if (known != projection) continue;
    const base::Result<Value> projected = expression.Evaluate(data, arena);
    return projected.ok() ? Lookup::Found(*projected) : Lookup::Failed(projected.error().message);
  }
  const Value* member = entry.lists_objects ? nullptr : data.Find(projection);
  if (member != nullptr) return Lookup::Found(*member);
  std::string text = std::string("projection \"")
                         .append(projection)
                         .append("\" not found in global context entry \"")
                         .append(name)
                         .append("\"");
  if (!entry.lists_objects && !data.is_map()) text += ": stored value is not an object";
  return Lookup::Failed(std::move(text));
}

Lookup DocumentKyvernoContext::ImageData(std::string_view image, base::Arena&) const {
  const auto it = data_->images_.find(image);
  if (it != data_->images_.end()) return Lookup::Found(it->second);
  return Lookup::Failed(
      std::string("image data for ").append(image).append(" not found in the context"));
}

}  // namespace portcullis::world
