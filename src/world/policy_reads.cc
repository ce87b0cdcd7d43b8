#include "world/policy_reads.h"

#include <algorithm>
#include <array>

#include "analysis/analysis.h"
#include "doc/path.h"
#include "model/cel_spec.h"
#include "policy/common/kinds.h"
#include "schema/schema.h"
#include "world/api_path.h"

namespace portcullis::world {
namespace {

using doc::Value;

// What one policy reads is found at several places of it, one after the other.
void AddReader(std::vector<Reader>& readers, const Reader& reader) {
  if (readers.empty() || readers.back() != reader) readers.push_back(reader);
}

ResourceRead KnownOrAny(std::string_view group, std::string_view version,
                        std::string_view resource) {
  if (resource.empty() ||
      !std::ranges::all_of(std::array{group, version, resource}, analysis::IsKnown))
    return {};
  return {std::string(group), std::string(version), std::string(resource)};
}

}  // namespace

bool Reader::IsNamespaced() const {
  const policy::PolicyKind* type = policy::FindPolicyKind(kind);
  return type != nullptr && type->namespaced;
}

std::set<ResourceRead> ResourcesOf(const analysis::Rule& rule) {
  std::set<ResourceRead> out;
  for (const analysis::Resource& resource : rule.resources) {
    const schema::GroupVersion version = schema::ParseApiVersion(resource.api_version);
    const std::string_view name = resource.name;
    out.insert(KnownOrAny(version.group, version.version, name.substr(0, name.find('/'))));
  }
  for (const std::string_view path : rule.api_paths) {
    if (ApiName name; ReadApiPath(path.substr(0, path.find('?')), &name)) {
      out.insert(KnownOrAny(name.resource.group, name.resource.version, name.resource.resource));
    } else if (!analysis::IsKnown(path)) {
      out.emplace();
    }
  }
  return out;
}

// What one document looks up.
struct PolicyReads::Lookups {
  explicit Lookups(const Value& document) {
    const auto is_named = [](const std::string& text) {
      return analysis::IsKnown(text) && !text.starts_with("$(");
    };
    for (const analysis::Rule& rule : analysis::RulesOf(document)) {
      resources.merge(ResourcesOf(rule));
      for (const auto& place : rule.config_maps) {
        if (is_named(place.first) && is_named(place.second)) config_maps.insert(place);
      }
    }
  }

  std::set<ResourceRead> resources;
  std::set<std::pair<std::string, std::string>> config_maps;
};

void PolicyReads::AddLookups(const Lookups& lookups, const Reader& reader) {
  for (const ResourceRead& read : lookups.resources) AddReader(resources_[read], reader);
  for (const auto& place : lookups.config_maps) AddReader(config_maps_[place], reader);
}

bool PolicyReads::uses_secrets() const {
  uses_secrets_ = uses_secrets_ || std::ranges::any_of(unasked_, [](const Value& document) {
                    return analysis::OutsideOf(document).images;
                  });
  unasked_.clear();
  return uses_secrets_;
}

bool PolicyReads::IsParam(std::string_view api_version, std::string_view kind) const {
  return !param_kinds_.empty() &&
         param_kinds_.contains(
             {std::string(schema::ParseApiVersion(api_version).group), std::string(kind)});
}

void PolicyReads::AddParam(std::string_view api_version, std::string_view kind,
                           const Reader& reader) {
  param_kinds_.emplace(schema::ParseApiVersion(api_version).group, kind);
  const std::pair<std::string, std::string> key(api_version, kind);
  AddReader(params_[key], reader);
  if (!reader.IsNamespaced()) cluster_params_.insert(key);
}

void PolicyReads::AddPolicy(const input::Document& document, const policy::LoadReport& report,
                            const engine::SetDocument* compiled) {
  const Reader reader{std::string(document.kind), std::string(document.name())};
  for (const policy::LoadReport::Param& param : report.params) {
    AddParam(param.api_version, param.kind, reader);
    any_param_ = any_param_ || param.name.empty();
    param_names_.emplace(param.name);
  }
  const auto spec = model::CelSpec::Of(document.root);
  if (const Value kind = spec.param_kind(); kind.is_map()) {
    AddParam(kind.StringAt("apiVersion"), kind.StringAt("kind"), reader);
  }
  if (const Value ref = spec.param_ref(); ref.is_map()) {
    const std::string_view name = ref.StringAt("name");
    any_param_ = any_param_ || name.empty();
    if (!name.empty()) param_names_.emplace(name);
  }
  unasked_.push_back(document.root);
  if (!report.looks_up_objects) return;
  looks_up_objects_ = true;
  const auto analyse = [&] { return Lookups(document.root); };
  AddLookups(compiled == nullptr ? analyse() : compiled->Derived<Lookups>(analyse), reader);
}

void PolicyReads::AddGlobalEntry(const Value& entry) {
  const Value* metadata = doc::Member(entry, "metadata");
  const std::string name(metadata == nullptr ? std::string_view() : metadata->StringAt("name"));
  global_entries_.push_back(entry);
  AddLookups(Lookups(entry), {"GlobalContextEntry", name});
}

}  // namespace portcullis::world
