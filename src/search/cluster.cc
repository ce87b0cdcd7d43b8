#include "search/cluster.h"

#include <algorithm>

#include "doc/edit.h"
#include "world/api_path.h"

namespace portcullis::search {
namespace {

using doc::Value;
using provider::Lookup;

// Merges `from` into `to`. Both are trees of the fields that policies read. Policies often index a
// map by the request's namespace or name and parse the value as a list, so such constants are added
// for indexed maps.
void AddReads(const Read& from, Read& to) {
  to.constants.insert(from.constants.begin(), from.constants.end());
  if (from.is_indexed) to.constants.insert({"default", "example", R"(["a"])"});
  to.is_list = to.is_list || from.is_list;
  to.is_counted = to.is_counted || from.is_counted;
  for (const std::size_t side : {0U, 1U}) to.fingerprints[side] += from.fingerprints[side];
  for (const auto& [name, member] : from.members) AddReads(member, to.members[name]);
}

provider::ResourceName Stored(provider::ResourceName resource) {
  resource.as_written = false;
  return resource;
}

world::KyvernoContextOptions WholeCluster() {
  world::KyvernoContextOptions options;
  options.complete = true;
  return options;
}

}  // namespace

CaseCluster::CaseCluster(const schema::TypeTable& types, const provider::KyvernoContext* given,
                         std::span<const Value> objects, RecordedLookups& recorded_lookups)
    : DocumentKyvernoContext(types, WholeCluster()),
      known_(types),
      nothing_(types),
      given_(given != nullptr ? *given : nothing_),
      recorded_lookups_(recorded_lookups) {
  for (const Value& object : objects) AddResource(object);
}

bool CaseCluster::Note(const provider::ResourceName& resource,
                       RecordedLookup recorded_lookup) const {
  recorded_lookup.kind = known_.FindResource(resource.group, resource.version, resource.resource);
  if (recorded_lookup.kind == nullptr || !resource.subresource.empty()) return false;
  if (std::ranges::count(recorded_lookups_.open, recorded_lookup) == 0)
    recorded_lookups_.open.push_back(std::move(recorded_lookup));
  return true;
}

Lookup CaseCluster::Given(Lookup answer) const {
  recorded_lookups_.has_unanswered = recorded_lookups_.has_unanswered || !answer.found();
  return answer;
}

Lookup CaseCluster::GetResource(const provider::ResourceName& resource, std::string_view ns,
                                std::string_view name, base::Arena& arena) const {
  Lookup given = given_.GetResource(resource, ns, name, arena);
  if (given.found() || name.empty()) return given;
  return Note(resource, {nullptr, std::string(ns), std::string(name), {}})
             ? DocumentKyvernoContext::GetResource(Stored(resource), ns, name, arena)
             : Given(std::move(given));
}

Lookup CaseCluster::ListResources(const provider::ResourceName& resource, std::string_view ns,
                                  const Value& labels, base::Arena& arena) const {
  Lookup given = given_.ListResources(resource, ns, labels, arena);
  if (given.found() && !doc::Items(given.object, "items").empty()) return given;
  RecordedLookup recorded_lookup{nullptr, std::string(ns), {}, {}};
  for (std::size_t i = 0; labels.is_map() && i < labels.size(); ++i) {
    const std::string_view key = labels.as_map()[i].key.as_string();
    recorded_lookup.labels.emplace(key, labels.StringAt(key));
  }
  return Note(resource, std::move(recorded_lookup))
             ? DocumentKyvernoContext::ListResources(Stored(resource), ns, labels, arena)
             : Given(std::move(given));
}

Lookup CaseCluster::ApiPath(std::string_view url_path, base::Arena& arena) const {
  Lookup given = given_.ApiPath(url_path, arena);
  const Value* items = given.found() ? doc::Member(given.object, "items") : nullptr;
  if (given.found() && (items == nullptr || !doc::Items(given.object, "items").empty()))
    return given;
  world::ApiName name;
  return world::ReadApiPath(url_path.substr(0, url_path.find('?')), &name)
             ? DocumentKyvernoContext::ApiPath(url_path, arena)
             : Given(std::move(given));
}

Lookup CaseCluster::PostResource(const provider::ResourceName& resource, std::string_view ns,
                                 const Value& payload, base::Arena& arena) const {
  return Given(given_.PostResource(resource, ns, payload, arena));
}

Lookup CaseCluster::Http(const provider::HttpCall& call, base::Arena& arena) const {
  return Given(given_.Http(call, arena));
}

Lookup CaseCluster::GlobalReference(std::string_view name, std::string_view projection,
                                    base::Arena& arena) const {
  return Given(given_.GlobalReference(name, projection, arena));
}

Lookup CaseCluster::ImageData(std::string_view image, base::Arena& arena) const {
  return Given(given_.ImageData(image, arena));
}

ClusterGenerator::ClusterGenerator(const Reads& reads, Random& random, base::Arena& arena)
    : random_(random), arena_(arena) {
  // Expressions refer to a mutation's target as `object`, so add the fields that are read in
  // `object` too.
  AddReads(reads.lookups(), reads_.members["object"]);
  if (const auto own = reads.root().members.find("object"); own != reads.root().members.end())
    AddReads(own->second, reads_.members["object"]);
}

Generator& ClusterGenerator::Of(const schema::Kind& kind) {
  return generators_.try_emplace(&kind, kind, reads_, random_, arena_).first->second;
}

Value ClusterGenerator::Answer(const RecordedLookup& recorded_lookup, const Value& from) {
  Generator& generator = Of(*recorded_lookup.kind);
  Value parts = from.is_map() ? generator.Vary(generator.Start(from))
                              : generator.Fill(generator.Start(), Below(random_, 101));
  const auto set = [&](doc::Path path, const std::string& text) {
    path.insert(path.begin(), {"object", "metadata"});
    parts = doc::SetAt(arena_, parts, path, doc::MakeString(arena_, text), {.create_parents = true})
                .value_or(parts);
  };
  if (!recorded_lookup.name.empty()) {
    set({"name"}, recorded_lookup.name);
  } else if (from.is_null() && Below(random_, 2) == 0) {
    set({"name"}, "other-" + std::to_string(Below(random_, 10)));
  }
  const Value* ns = doc::LookupKeys(parts, {"object", "metadata", "namespace"});
  if (recorded_lookup.kind->namespaced && (!recorded_lookup.ns.empty() || ns == nullptr))
    set({"namespace"}, recorded_lookup.ns.empty() ? "default" : recorded_lookup.ns);
  for (const auto& [key, value] : recorded_lookup.labels) set({"labels", key}, value);
  return parts;
}

bool Answers(const Value& object, const RecordedLookup& recorded_lookup) {
  const Value* metadata = object.Find("metadata");
  const auto fits = [&](std::string_view field, const std::string& wanted) {
    return wanted.empty() || metadata->StringAt(field) == wanted;
  };
  return metadata != nullptr && object.StringAt("kind") == recorded_lookup.kind->kind &&
         fits("name", recorded_lookup.name) && fits("namespace", recorded_lookup.ns);
}

}  // namespace portcullis::search
