#ifndef PORTCULLIS_WEBHOOKS_REQUEST_FILTER_H_
#define PORTCULLIS_WEBHOOKS_REQUEST_FILTER_H_

// Requests that are allowed without evaluating a policy, in the terms of Kyverno's ConfigMap
// (docs/spec/cli-and-server.md 3.3, 3.9):
//
//   resourceFilters: "[Event,*,*] [*/*,kube-system,*] [Secret,default,token-*]"
//   excludeUsernames: "system:*, !system:admin"
//   excludeGroups, excludeRoles (NAMESPACE:NAME), excludeClusterRoles: likewise
//
// A match with `!` in any list cancels the requester's exemption. Thread-safe once filled.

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

  // Adds the settings in a map of strings with these keys; other keys are ignored.
  // A part of a resource filter that is left out matches anything, and spaces do not count.
  void Add(const doc::Value& settings);
  // The same for the data of Kyverno's ConfigMap, whose resource filters are read as Kyverno reads
  // them: a part that is left out matches only an empty text, and spaces count.
  void AddConfig(const doc::Value& data);
  // `roles` may be null.
  bool Exempts(const match::AdmissionRequest& request, const provider::Authorizer* roles) const;
  // The same, whoever sends it.
  bool ExemptsResource(const match::AdmissionRequest& request) const;
  // For a request about a ReplicaSet: whether the Pods that its controller creates may be exempt.
  bool MayExemptPodCreator(const match::AdmissionRequest& request,
                           const provider::Authorizer* roles) const;

  // Whether the text consists of `[kind,namespace,name]` entries and nothing else.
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
  bool has_conditions_ = false;  // the API server evaluates them, and they can exempt anybody
};

// The filter of a ConfigMap kyverno/kyverno among the files; an empty one if there is none.
RequestFilter FilterOfFiles(const engine::Snapshot& snapshot);
// Whether that exempts the request.
bool IsFiltered(const engine::Snapshot& snapshot, const match::AdmissionRequest& request);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_REQUEST_FILTER_H_
