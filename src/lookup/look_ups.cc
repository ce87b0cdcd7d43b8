#include "lookup/look_ups.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <utility>

#include "kube/api_client.h"
#include "lookup/look_up_access.h"
#include "match/request.h"
#include "policy/common/family.h"
#include "world/hints/policy_notes.h"

namespace portcullis::lookup {
namespace {

ClusterResource ResourceOf(const schema::Kind& kind, const std::string& ns) {
  ClusterResource out;
  out.api_version = std::string(kind.group) + (kind.group.empty() ? "" : "/");
  out.api_version += kind.version;
  out.kind = kind.kind;
  out.path = kube::CollectionPath(kind.group, kind.version, kind.plural, ns);
  out.required = false;
  out.is_data = true;
  out.ns = ns;
  return out;
}

void AddLookUp(const schema::Kind& kind, const std::string& ns,
               const std::vector<world::Reader>& readers, std::vector<WantedObjects::Item>& out) {
  ClusterResource resource = ResourceOf(kind, kind.namespaced ? ns : std::string());
  const auto known = std::ranges::find_if(
      out, [&](const WantedObjects::Item& other) { return other.resource.path == resource.path; });
  WantedObjects::Item& item = known == out.end() ? out.emplace_back() : *known;
  item.resource = std::move(resource);
  for (const world::Reader& reader : readers) {
    if (std::ranges::find(item.readers, reader) == item.readers.end()) {
      item.readers.push_back(reader);
    }
  }
}

void AddUnreadable(const std::string& what, const std::string& why,
                   const std::vector<world::Reader>& readers, std::vector<Unreadable>& out) {
  for (const world::Reader& reader : readers) out.push_back({what, why, reader});
}

// What a rule about the resource would be told: `no resource "pod" in the API group ""`.
std::optional<world::RuleChecker::Finding> Check(const AllowedLookUp& item,
                                                 const schema::TypeTable& types) {
  match::Rule rule;
  rule.groups = {item.group};
  rule.resources = {{item.resource, {}}};
  policy::IndexEntry entry;
  entry.rules = {std::move(rule)};
  std::vector<world::RuleChecker::Finding> found = world::RuleChecker(types).Check(entry);
  if (found.empty()) return std::nullopt;
  return std::move(found.front());
}

std::string Text(const AllowedLookUp& item, const std::string& problem, const std::string& hint) {
  return "--look-up " + LookUpName(item.group, item.resource) + ": " + problem +
         (hint.empty() ? "" : "; " + hint);
}

}  // namespace

std::string LookUpName(std::string_view group, std::string_view resource) {
  return std::string(group).append(group.empty() ? "" : "/").append(resource);
}

bool IsAlwaysAllowed(std::string_view group, std::string_view resource) {
  return (group.empty() && resource == "namespaces") || group == "rbac.authorization.k8s.io";
}

bool IsSecrets(std::string_view group, std::string_view resource) {
  return group.empty() && resource == "secrets";
}

std::string ProblemOf(const AllowedLookUp& item, const schema::TypeTable& types) {
  if (types.PreferredResource(item.group, item.resource) != nullptr) return {};
  const auto finding = Check(item, types);
  return Text(item, "the cluster has no such resource", finding ? finding->hint : std::string());
}

base::Result<std::vector<AllowedLookUp>> ParseLookUps(const std::vector<std::string>& words) {
  std::vector<AllowedLookUp> out;
  for (const std::string& word : words) {
    AllowedLookUp item;
    const std::size_t at = word.find('@');
    const std::string name = word.substr(0, at);
    if (at != std::string::npos) item.ns = word.substr(at + 1);
    const std::size_t slash = name.find('/');
    item.group = slash == std::string::npos ? std::string() : name.substr(0, slash);
    item.resource = slash == std::string::npos ? name : name.substr(slash + 1);
    constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyz0123456789-.";
    const auto is_name = [&](const std::string& text) {
      return !text.empty() && text.find_first_not_of(kLetters) == std::string::npos;
    };
    if (is_name(item.resource) && (slash == std::string::npos || is_name(item.group)) &&
        (at == std::string::npos || is_name(item.ns))) {
      // Groups of others have a dot, and only the cluster knows what they hold.
      const auto finding = Check(item, schema::TypeTable::Builtin());
      if (finding && (finding->is_sure || item.group.find('.') == std::string::npos)) {
        return base::Error(base::ErrorCode::kInvalid, Text(item, finding->text, finding->hint));
      }
      out.push_back(std::move(item));
      continue;
    }
    return base::Error(base::ErrorCode::kInvalid,
                       "--look-up " + word +
                           ": expected a plural resource name, such as configmaps, "
                           "apps/deployments or secrets@NAMESPACE");
  }
  return out;
}

WantedObjects ChooseObjects(const world::PolicyReads& reads, const engine::Snapshot& loaded,
                            const world::DocumentKyvernoContext& files,
                            const std::vector<AllowedLookUp>& allowed, bool cached,
                            bool secret_parameters) {
  const schema::TypeTable& types = *loaded.types;
  WantedObjects out;
  for (const auto& [name, readers] : reads.params()) {
    const auto& [api_version, kind_name] = name;
    const schema::Kind* kind = types.FindKind(api_version, kind_name);
    if (kind != nullptr && !kind->plural.empty()) {
      const bool is_allowed = std::ranges::any_of(allowed, [kind](const AllowedLookUp& item) {
        return item.group == kind->group && item.resource == kind->plural && item.ns.empty() &&
               !item.is_from_role;
      });
      if (is_allowed || reads.IsParamOfCluster(name)) {
        // Refused Secrets are watched all the same, because reports may read them.
        out.params.push_back({ResourceOf(*kind, {}), readers});
        if (IsSecrets(kind->group, kind->plural) && !secret_parameters &&
            AccessTo({kind->group, kind->version, kind->plural, {}}, std::nullopt,
                     /*is_tenant=*/false, allowed, files)
                .is_refused)
          AddUnreadable(kind_name, kNoSecretParameters, readers, out.refused);
      } else if (!loaded.providers.params->Namespaced(api_version, kind_name)) {
        AddUnreadable(kind_name, kNotAllowed, readers, out.refused);
      }
    } else if (!loaded.providers.params->Namespaced(api_version, kind_name)) {
      AddUnreadable(kind_name, "the cluster has no such kind in " + api_version, readers,
                    out.refused);
    }
  }
  if (!reads.looks_up_objects()) return out;
  for (const auto& [read, readers] : reads.resources()) {
    if (IsAlwaysAllowed(read.group, read.resource)) continue;
    if (read.resource.empty()) {  // only requests tell: everything that is allowed
      for (const AllowedLookUp& item : allowed) {
        const schema::Kind* kind = types.PreferredResource(item.group, item.resource);
        if (kind != nullptr && !item.is_from_role) AddLookUp(*kind, item.ns, readers, out.look_ups);
      }
      continue;
    }
    const schema::Kind* kind = types.FindResource(read.group, read.version, read.resource);
    const std::string name = LookUpName(read.group, read.resource);
    const provider::ResourceName resource{read.group, read.version, read.resource, {}};
    if (kind == nullptr) {
      // Aggregated APIs have no CRD.
      const auto names_it = [&name](const AllowedLookUp& item) {
        return LookUpName(item.group, item.resource) == name;
      };
      if (files.HasAll(resource) ||
          (types.PreferredResource(read.group, read.resource) == nullptr &&
           std::ranges::any_of(allowed, names_it)))
        continue;
      AddUnreadable(name, "the cluster has no such resource in version " + read.version, readers,
                    out.refused);
      continue;
    }
    for (const bool is_tenant : {false, true}) {
      std::vector<world::Reader> alike;
      std::ranges::copy_if(readers, std::back_inserter(alike), [&](const world::Reader& reader) {
        return reader.IsNamespaced() == is_tenant;
      });
      if (alike.empty()) continue;
      const LookUpAccess access = AccessTo(resource, std::nullopt, is_tenant, allowed, files);
      for (const std::string& ns : access.namespaces) AddLookUp(*kind, ns, alike, out.look_ups);
      if (access.is_refused) AddUnreadable(name, kNotAllowed, alike, out.refused);
    }
  }
  for (WantedObjects::Item& item : out.look_ups) {
    item.resource.is_probe =
        !cached && std::ranges::none_of(item.readers, [](const world::Reader& reader) {
          return reader.kind == "GlobalContextEntry";
        });
  }
  return out;
}

std::vector<Unreadable> MissingObjects(const world::PolicyReads& reads,
                                       const world::DocumentKyvernoContext& files) {
  constexpr const char* kMissing = "it is not among the files";
  std::vector<Unreadable> out;
  base::Arena arena;
  const provider::ResourceName config_maps{"", "v1", "configmaps", {}};
  std::set<world::Reader> told;
  for (const auto& [place, readers] : reads.config_maps()) {
    const auto& [ns, name] = place;
    if (files.GetResource(config_maps, ns, name, arena).found()) continue;
    std::string what = "ConfigMap " + ns;
    what.append("/").append(name);
    AddUnreadable(what, kMissing, readers, out);
    told.insert(readers.begin(), readers.end());
  }
  for (const auto& [read, readers] : reads.resources()) {
    if (read.resource.empty() || files.HasAll({read.group, read.version, read.resource, {}})) {
      continue;
    }
    for (const world::Reader& reader : readers) {
      if (read.resource == config_maps.resource && told.contains(reader)) continue;
      out.push_back(
          {LookUpName(read.group, read.resource), "there are none among the files", reader});
    }
  }
  return out;
}

}  // namespace portcullis::lookup
