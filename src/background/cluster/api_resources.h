#ifndef PORTCULLIS_BACKGROUND_CLUSTER_API_RESOURCES_H_
#define PORTCULLIS_BACKGROUND_CLUSTER_API_RESOURCES_H_

// The resources that an API server serves. Immutable once shared.

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "kube/discovery.h"
#include "match/request.h"

namespace portcullis::background {

// One version of a resource.
struct ApiResource {
  std::string group;
  std::string version;
  std::string plural;
  std::string kind;
  bool namespaced = false;
  bool is_stored = false;  // it can be listed and watched
  bool is_deletable = false;
  bool is_preferred = false;  // this is the resource's preferred version
  // True if `status` is a subresource. Otherwise it is a field like any other.
  bool has_status = false;
  bool is_listable = false;

  std::string api_version() const { return match::ApiVersionString(group, version); }
  // Returns a name such as "deployments.apps", which is the same for every version.
  std::string name() const { return match::GroupResourceString(group, plural); }
  std::string Path(std::string_view ns = {}) const;
  // Returns the object with its apiVersion and kind, which the items of a list lack.
  doc::Value Typed(const doc::Value& object, base::Arena& arena) const;
  // Returns the fields that an update of the object itself can change: those of ContentOf, and
  // `status` unless it is a subresource.
  doc::Value Updatable(const doc::Value& object, base::Arena& arena) const;

  bool operator==(const ApiResource&) const = default;
};
using ResourcePtr = std::shared_ptr<const ApiResource>;

struct ObjectRef {
  ResourcePtr resource;
  std::string ns;
  std::string name;

  static ObjectRef Of(const ResourcePtr& resource, const doc::Value& object);
  std::string Path() const;
  // Returns a key such as "deployments.apps/shop/web", which is the same for every version.
  std::string Key() const { return resource->name() + "/" + ns + "/" + name; }
  // Returns a text such as "Deployment shop/web".
  std::string Describe() const {
    return resource->kind + " " + ns + (ns.empty() ? "" : "/") + name;
  }
  // Returns true if Path() addresses exactly one object.
  bool is_valid() const;
};

class ApiResources {
 public:
  // Adds the groups of an APIGroupDiscoveryList.
  void Add(const doc::Value& discovery);

  const kube::ApiDiscovery& discovery() const { return discovery_; }
  const std::vector<ResourcePtr>& all() const { return all_; }
  // Returns null if the resource is not served. An empty `version` means the preferred one.
  ResourcePtr Find(std::string_view group, std::string_view version, std::string_view plural) const;
  // Returns the resource in the same version, or else in the preferred one. Returns null if no
  // version is served.
  ResourcePtr Served(const ApiResource& resource) const;
  // Returns true if the group's aggregated API server is down, so that its resources may be
  // missing.
  bool IsStale(const std::string& group) const { return discovery_.stale_groups().contains(group); }
  // An empty `api_version` means any group.
  ResourcePtr FindKind(std::string_view api_version, std::string_view kind) const;
  // Returns the stored resources that the rules name, whatever their operations, each in its best
  // version. Wildcards leave out Events, Leases and reports, which change constantly or in response
  // to a scan. `lists_only` adds the named resources that can be listed but not watched.
  std::vector<ResourcePtr> Matching(std::span<const match::Rule> rules,
                                    bool lists_only = false) const;

  bool operator==(const ApiResources& other) const;

 private:
  kube::ApiDiscovery discovery_;
  std::vector<ResourcePtr> all_;  // one for each resource of discovery_
};

// Returns true for Events, Leases and reports.
bool IsBookkeeping(const ApiResource& resource);
// Returns true if the controllers search this resource for generated objects and TTL labels.
bool IsSearchedForLabels(const ApiResource& resource);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_CLUSTER_API_RESOURCES_H_
