#include "webhooks/request_filter.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "absl/strings/str_split.h"
#include "base/text.h"
#include "go/comma_separated.h"
#include "go/text.h"
#include "json/json.h"
#include "policy/kyverno/classic/match.h"

namespace portcullis::webhooks {
namespace {

using doc::Value;

// Splits each `[kind,namespace,name]` entry into its parts. An empty part keeps its position.
std::vector<std::vector<std::string>> FilterParts(std::string_view text) {
  std::vector<std::vector<std::string>> out;
  for (std::size_t close = text.find(']'); close != text.npos; close = text.find(']')) {
    if (const std::size_t open = text.rfind('[', close); open != text.npos)
      out.push_back(absl::StrSplit(std::string(text.substr(open + 1, close - open - 1)), ','));
    text.remove_prefix(close + 1);
  }
  return out;
}

}  // namespace

bool RequestFilter::Resource::Matches(const match::AdmissionRequest& request,
                                      const Value& object) const {
  if (object.is_null()) return false;
  // The options object of a CONNECT request has no metadata.
  const Value* metadata = doc::Member(object, "metadata");
  const std::string_view own_name = metadata == nullptr ? request.name : metadata->StringAt("name");
  const bool is_kind = base::WildcardMatch(kind.group, request.kind.group) &&
                       base::WildcardMatch(kind.version, request.kind.version) &&
                       base::WildcardMatch(kind.kind, request.kind.kind) &&
                       base::WildcardMatch(kind.subresource, request.sub_resource);
  if (!is_kind) return false;
  // A filter for a namespace also exempts the Namespace object itself.
  if (request.kind.group.empty() && request.kind.kind == "Namespace" &&
      base::WildcardMatch(ns, own_name)) {
    return true;
  }
  return base::WildcardMatch(ns,
                             metadata == nullptr ? request.ns : metadata->StringAt("namespace")) &&
         base::WildcardMatch(name, own_name);
}

bool RequestFilter::IsWellFormed(std::string_view resource_filters) {
  for (std::string_view text = resource_filters; !(text = go::TrimSpace(text)).empty();) {
    const std::size_t close = text.find(']');
    if (close == std::string_view::npos || text.rfind('[', close) != 0) return false;
    const std::string_view entry = text.substr(1, close - 1);
    const std::size_t parts = go::CommaSeparated(entry).size();
    if (parts > 3 || parts != base::CountByte(entry, ',') + 1) return false;
    text.remove_prefix(close + (text.substr(close).starts_with("],") ? 2 : 1));
  }
  return true;
}

void RequestFilter::AddRequesters(const Value& settings) {
  for (const auto& [key, list] :
       {std::pair{"excludeUsernames", &usernames_}, std::pair{"excludeGroups", &groups_},
        std::pair{"excludeRoles", &roles_}, std::pair{"excludeClusterRoles", &cluster_roles_}}) {
    for (const std::string_view item : go::CommaSeparated(settings.StringAt(key)))
      list->emplace_back(item);
  }
  base::Arena arena;
  const base::Result<Value> conditions = json::Parse(settings.StringAt("matchConditions"), arena);
  has_conditions_ =
      has_conditions_ || (conditions.ok() && conditions->is_list() && conditions->size() != 0);
}

void RequestFilter::AddResource(std::string_view kind, std::string_view ns, std::string_view name) {
  if (kind.empty()) return;
  resources_.push_back(
      {policy::kyverno::classic::KindPattern::Parse(kind), std::string(ns), std::string(name)});
}

void RequestFilter::Add(const Value& settings) {
  AddRequesters(settings);
  for (std::vector<std::string>& parts : FilterParts(settings.StringAt("resourceFilters"))) {
    parts.resize(3, "*");
    AddResource(go::TrimSpace(parts[0]), go::TrimSpace(parts[1]), go::TrimSpace(parts[2]));
  }
}

void RequestFilter::AddConfig(const Value& data) {
  AddRequesters(data);
  for (std::vector<std::string>& parts : FilterParts(data.StringAt("resourceFilters"))) {
    if (parts.size() > 3) continue;
    parts.resize(3);
    AddResource(parts[0], parts[1], parts[2]);
  }
}

bool RequestFilter::ExemptsUser(const Value& user, std::string_view request_ns,
                                const provider::Authorizer* roles) const {
  bool listed = false;
  bool cancelled = false;
  const auto check = [&](const std::vector<std::string>& list, std::string_view name) {
    for (const std::string_view item : list) {
      const bool negated = item.starts_with('!');
      if (base::WildcardMatch(negated ? go::TrimSpace(item.substr(1)) : item, name))
        (negated ? cancelled : listed) = true;
    }
  };
  check(usernames_, user.StringAt("username"));
  const bool needs_roles = roles != nullptr && !(roles_.empty() && cluster_roles_.empty());
  std::vector<std::string_view> groups;
  for (const Value& group : doc::Items(user, "groups")) {
    if (!group.is_string()) continue;
    check(groups_, group.as_string());
    if (needs_roles) groups.push_back(group.as_string());
  }
  if (needs_roles) {
    roles->VisitRolesIn(request_ns, user.StringAt("username"), groups,
                        [&](std::string_view ns, std::string_view name) {
                          check(ns.empty() ? cluster_roles_ : roles_,
                                std::string(ns).append(ns.empty() ? "" : ":").append(name));
                        });
  }
  return listed && !cancelled;
}

bool RequestFilter::Exempts(const match::AdmissionRequest& request,
                            const provider::Authorizer* roles) const {
  return (request.user_info.is_map() && ExemptsUser(request.user_info, request.ns, roles)) ||
         ExemptsResource(request);
}

bool RequestFilter::ExemptsResource(const match::AdmissionRequest& request) const {
  return std::ranges::any_of(resources_, [&](const Resource& filter) {
    return filter.Matches(request, request.object) || filter.Matches(request, request.old_object);
  });
}

bool RequestFilter::MayExemptPodCreator(const match::AdmissionRequest& request,
                                        const provider::Authorizer* roles) const {
  if (request.kind.kind != "ReplicaSet") return false;
  // The ReplicaSet controller acts as one of these users, depending on
  // --use-service-account-credentials.
  static base::Arena arena;
  static const Value kCreators = *json::Parse(R"([
    {"username": "system:serviceaccount:kube-system:replicaset-controller",
     "groups": ["system:serviceaccounts", "system:serviceaccounts:kube-system", "system:authenticated"]},
    {"username": "system:kube-controller-manager", "groups": ["system:authenticated"]}])",
                                              arena);
  return has_conditions_ || std::ranges::any_of(kCreators.as_list(), [&](const Value& user) {
           return ExemptsUser(user, request.ns, roles);
         });
}

RequestFilter FilterOfFiles(const engine::Snapshot& snapshot) {
  RequestFilter out;
  if (snapshot.providers.params == nullptr) return out;
  const provider::Lookup found =
      snapshot.providers.params->Find("v1", "ConfigMap", "kyverno", "kyverno");
  if (const Value* config = found.found() ? doc::Member(found.object, "data") : nullptr)
    out.AddConfig(*config);
  return out;
}

bool IsFiltered(const engine::Snapshot& snapshot, const match::AdmissionRequest& request) {
  return FilterOfFiles(snapshot).Exempts(request, snapshot.providers.authorizer);
}

}  // namespace portcullis::webhooks
