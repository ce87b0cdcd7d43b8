#ifndef PORTCULLIS_WEBHOOKS_REQUEST_FILTER_H_
#define PORTCULLIS_WEBHOOKS_REQUEST_FILTER_H_

// Selects the requests that are allowed without evaluating any policy. It uses the settings of
// Kyverno's ConfigMap (docs/spec/cli-and-server.md 3.3, 3.9):
//
//   resourceFilters: "[Event,*,*] [*/*,kube-system,*] [Secret,default,token-*]"
//   excludeUsernames: "system:*, !system:admin"
//   excludeGroups, excludeRoles (NAMESPACE:NAME), excludeClusterRoles: likewise
//
// A requester who matches an item with `!` in any list is not exempt. Thread-safe once filled.

#include <string>
#include <string_view>
#include <vector>

#include "engine/snapshot.h"
#include "match/request.h"
#include "policy/kyverno/classic/match.h"

namespace portcullis::webhooks {

class RequestFilter {
 public:
  struct Resource {
    policy::kyverno::classic::KindPattern kind;
    std::string ns;
    std::string name;
    bool Matches(const match::AdmissionRequest& request, const doc::Value& object) const;
  };

  // Adds settings such as `resourceFilters` from a map of strings, and ignores unknown keys. An
  // omitted part of a resource filter matches anything, and spaces are ignored.
  void Add(const doc::Value& settings);
  // Adds the settings in the data of Kyverno's ConfigMap. Its resource filters are read as Kyverno
  // reads them: an omitted part matches only an empty string, and spaces are significant.
  void AddConfig(const doc::Value& data);
  // Returns true if the request's user or resource is exempt. `roles` may be null.
  bool Exempts(const match::AdmissionRequest& request, const provider::Authorizer* roles) const;
  // Returns true if a resource filter exempts the request, regardless of who sends it.
  bool ExemptsResource(const match::AdmissionRequest& request) const;
  // Returns true if the request is for a ReplicaSet, and the Pods that the ReplicaSet controller
  // creates may be exempt.
  bool MayExemptPodCreator(const match::AdmissionRequest& request,
                           const provider::Authorizer* roles) const;

  // Returns true if the text consists only of `[kind,namespace,name]` entries.
  static bool IsWellFormed(std::string_view resource_filters);

  const std::vector<Resource>& resources() const { return resources_; }
  const std::vector<std::string>& usernames() const { return usernames_; }
  const std::vector<std::string>& groups() const { return groups_; }
  const std::vector<std::string>& roles() const { return roles_; }
  const std::vector<std::string>& cluster_roles() const { return cluster_roles_; }

 private:
  void AddRequesters(const doc::Value& settings);
  void AddResource(std::string_view kind, std::string_view ns, std::string_view name);
  bool ExemptsUser(const doc::Value& user, std::string_view request_ns,
                   const provider::Authorizer* roles) const;

  std::vector<Resource> resources_;
  std::vector<std::string> usernames_, groups_, roles_, cluster_roles_;
  // True if the settings have match conditions. The API server evaluates those, and they could
  // exempt any user.
  bool has_conditions_ = false;
};

// Returns the filter of the ConfigMap kyverno/kyverno among the input files, or an empty filter if
// there is no such ConfigMap.
RequestFilter FilterOfFiles(const engine::Snapshot& snapshot);
// Returns true if the ConfigMap kyverno/kyverno among the input files exempts the request.
bool IsFiltered(const engine::Snapshot& snapshot, const match::AdmissionRequest& request);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_REQUEST_FILTER_H_
