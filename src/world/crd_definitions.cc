#include "world/crd_definitions.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/hash.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "json/json.h"
#include "world/environments.h"
#include "world/held_objects.h"
#include "world/policy_sources.h"

namespace portcullis::world {
namespace {

// Hashes a schema. It ignores descriptions, and also the order of keys, which Kustomize changes.
std::uint64_t SchemaHash(const doc::Value& value) {
  const std::hash<std::string_view> hash;
  std::uint64_t out = 1;
  if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) out = (out * 1'000'003) + SchemaHash(item);
  } else if (value.is_map()) {
    for (const auto& [key, member] : value.as_map()) {
      if (key.as_string() != "description" || !member.is_string())
        out += base::HashMix(hash(key.as_string()), SchemaHash(member));
    }
  } else {
    out = hash(json::ToString(value));
  }
  return out;
}

}  // namespace

bool HaveSameSpec(const input::Document& a, const input::Document& b) {
  const doc::Value* spec = a.root.Find("spec");
  const doc::Value* other = b.root.Find("spec");
  return spec != nullptr && other != nullptr && doc::DataEqual(*spec, *other);
}

bool CrdDefinitions::Add(const input::Document& crd, schema::TypeTable& types) {
  const std::string name(crd.name());
  const auto known = variants_.find(name);
  const bool is_first = known == variants_.end();
  schema::TypeTable scratch;
  if (base::ErrorList errors = (is_first ? types : scratch).AddCrd(crd.root); !errors.empty()) {
    for (base::Error& error : errors) error.span = LocateError(crd, error);
    unusable_.try_emplace({name, std::string(crd.file)}, std::move(errors));
    return false;
  }
  const doc::Value spec = doc::FieldAt(crd.root, "spec");
  Variant added;
  added.hash = SchemaHash(doc::FieldAt(spec, "versions")) + spec.StringAt("scope").size();
  std::vector<Variant>& variants = variants_[name];
  auto same = std::ranges::find(variants, added.hash, &Variant::hash);
  if (same == variants.end()) {
    if (!is_first) added.crd = doc::DeepCopy(arena_, crd.root);
    has_variants_ = has_variants_ || !is_first;
    names_[std::string(spec.StringAt("group")) + "/" +
           std::string(doc::FieldAt(spec, "names").StringAt("kind"))] = name;
    same = variants.insert(variants.end(), std::move(added));
  }
  same->places.push_back(crd.Locate({}));
  return is_first;
}

base::ErrorList CrdDefinitions::Errors() const {
  base::ErrorList all;
  for (const auto& [key, errors] : unusable_) {
    if (!variants_.contains(key.first)) all.insert(all.end(), errors.begin(), errors.end());
  }
  return all;
}

base::ErrorList CrdDefinitions::ErrorsOf(const input::Document& crd) const {
  if (crd.role != input::DocumentRole::kCrd ||
      !unusable_.contains({std::string(crd.name()), std::string(crd.file)}))
    return {};
  // Check this document again, because the same file may also hold a usable CRD of this name.
  return schema::TypeTable().AddCrd(crd.root);
}

bool CrdDefinitions::IsPatch(const input::Document& document) const {
  return document.role == input::DocumentRole::kCrd && variants_.contains(document.name()) &&
         doc::LookupKeys(document.root, {"spec", "group"}) == nullptr &&
         doc::LookupKeys(document.root, {"spec", "names", "kind"}) == nullptr;
}

void CrdDefinitions::Finish(const engine::Snapshot& snapshot) {
  for (auto& [name, variants] : variants_) {
    for (Variant& variant : variants) {
      if (variant.crd.is_null()) continue;
      auto types = std::make_shared<schema::TypeTable>(snapshot.types.get());
      types->AddCrd(variant.crd);
      variant.snapshot = std::make_unique<engine::Snapshot>(snapshot);
      variant.snapshot->types = std::move(types);
    }
  }
}

CrdDefinitions::Choice CrdDefinitions::Choose(const input::Document& object,
                                              std::string_view preferred) const {
  const auto name = names_.find(std::string(schema::ParseApiVersion(object.api_version).group) +
                                "/" + std::string(object.kind));
  if (name == names_.end()) return {};
  const auto rank = [&](const base::SourceSpan& place) {
    return NearnessOf(object.file, place.file);
  };
  std::vector<Choice> nearest;
  for (const Variant& variant : variants_.at(name->second)) {
    const base::SourceSpan& place = *std::ranges::max_element(variant.places, {}, rank);
    if (!nearest.empty() && rank(place) > rank(*nearest.front().place)) nearest.clear();
    if (nearest.empty() || rank(place) == rank(*nearest.front().place))
      nearest.push_back({variant.snapshot.get(), &place});
  }
  if (nearest.size() == 1) return nearest.front();
  Choice best = preferred.empty() ? nearest.front()
                                  : *std::ranges::max_element(nearest, {}, [&](const Choice& one) {
                                      return NearnessOf(preferred, one.place->file);
                                    });
  for (const Choice& one : nearest) best.rivals.emplace_back(one.place->file);
  return best;
}

}  // namespace portcullis::world
