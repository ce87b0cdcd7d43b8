#ifndef PORTCULLIS_WORLD_POLICY_READS_H_
#define PORTCULLIS_WORLD_POLICY_READS_H_

// What a set of policies reads beside requests: parameters, and objects that it looks up.
//
// Families say whether a policy looks objects up at all, and its account says which ones. Where
// only a request tells, nothing is named. The documents are borrowed.
//
// Add policies at load; then share it const, except for uses_secrets().

#include <compare>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/value.h"
#include "engine/policy_set.h"
#include "input/document.h"
#include "policy/common/family.h"

namespace portcullis::analysis {
struct Rule;
}

namespace portcullis::world {

// "apps", "v1", "deployments". Without a resource: any, as a request wants it.
struct ResourceRead {
  std::string group;
  std::string version;
  std::string resource;
  auto operator<=>(const ResourceRead&) const = default;
};

std::set<ResourceRead> ResourcesOf(const analysis::Rule& rule);

// A policy or GlobalContextEntry that reads objects. Policies of several namespaces can share one
// kind and name.
struct Reader {
  std::string kind;
  std::string name;
  auto operator<=>(const Reader&) const = default;

  // Returns true for a policy that lives in a namespace, and so may have been written by a tenant.
  bool IsNamespaced() const;
  // Returns a text such as "ClusterPolicy team-labels".
  std::string ToString() const { return kind + " " + name; }
};

class PolicyReads {
 public:
  // A document that was compiled without errors, with what its family said of it.
  // With `compiled`, the policy is analysed only once for all sets that have it.
  void AddPolicy(const input::Document& document, const policy::LoadReport& report,
                 const engine::SetDocument* compiled = nullptr);
  // A GlobalContextEntry.
  void AddGlobalEntry(const doc::Value& entry);

  const std::vector<doc::Value>& global_entries() const { return global_entries_; }
  bool looks_up_objects() const { return looks_up_objects_; }
  // Whether a policy may use pull secrets or keys in Secrets.
  bool uses_secrets() const;
  bool has_params() const { return !param_kinds_.empty(); }
  bool IsParam(std::string_view api_version, std::string_view kind) const;
  // Whether a binding asks for a parameter of this name, or for any that has some labels.
  bool IsParamName(std::string_view name) const {
    return any_param_ || param_names_.contains(name);
  }

  // Each with all that read it.
  template <typename Key>
  using Readers = std::map<Key, std::vector<Reader>>;
  // By apiVersion and kind.
  const Readers<std::pair<std::string, std::string>>& params() const { return params_; }
  // Whether a policy for the whole cluster names this kind of parameters, and not only those that
  // live in a namespace. Who may write the first administers the cluster.
  bool IsParamOfCluster(const std::pair<std::string, std::string>& kind) const {
    return cluster_params_.contains(kind);
  }
  const Readers<ResourceRead>& resources() const { return resources_; }
  // ConfigMaps that contexts name, by namespace and name.
  const Readers<std::pair<std::string, std::string>>& config_maps() const { return config_maps_; }

 private:
  struct Lookups;

  void AddParam(std::string_view api_version, std::string_view kind, const Reader& reader);
  void AddLookups(const Lookups& lookups, const Reader& reader);

  // Few runs meet a Secret, so the accounts of these policies wait for uses_secrets().
  mutable std::vector<doc::Value> unasked_;
  mutable bool uses_secrets_ = false;
  std::vector<doc::Value> global_entries_;
  bool looks_up_objects_ = false;
  std::set<std::pair<std::string, std::string>> param_kinds_;  // group, kind
  std::set<std::string, std::less<>> param_names_;             // that bindings ask for
  bool any_param_ = false;                                     // a binding asks by labels
  Readers<std::pair<std::string, std::string>> params_;
  std::set<std::pair<std::string, std::string>> cluster_params_;
  Readers<ResourceRead> resources_;
  Readers<std::pair<std::string, std::string>> config_maps_;
};

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_POLICY_READS_H_
