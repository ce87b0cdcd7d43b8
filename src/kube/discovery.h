#ifndef PORTCULLIS_KUBE_DISCOVERY_H_
#define PORTCULLIS_KUBE_DISCOVERY_H_

// The resources that an API server serves, decoded from its responses to GET /api and GET /apis in
// kDiscoveryForm. A value type that owns its strings.

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"

namespace portcullis::kube {

// One version of a resource.
struct DiscoveredResource {
  std::string group;
  std::string version;
  std::string plural;
  std::string kind;  // empty if only its subresources are served
  bool namespaced = false;
  bool is_preferred = false;  // among the versions that serve this resource
  std::vector<std::string> verbs;
  std::vector<std::string> subresources;

  bool Allows(std::string_view verb) const;
  // Returns the URL path that lists this resource in all namespaces.
  std::string Path() const;
};

class ApiDiscovery {
 public:
  ApiDiscovery() = default;
  explicit ApiDiscovery(const doc::Value& list) { Add(list); }

  // Adds the groups of an APIGroupDiscoveryList. Any other document adds nothing.
  void Add(const doc::Value& list);

  // Returns all resources in the order of the response, which has the preferred version of each
  // group first.
  const std::vector<DiscoveredResource>& resources() const { return resources_; }
  // Returns the resource in its preferred version, or null if it is not served.
  const DiscoveredResource* Find(std::string_view group, std::string_view plural) const;
  // Returns the groups that have a version whose aggregated API server is down. Their resources may
  // be missing from resources(), although they have not been removed.
  const std::set<std::string, std::less<>>& stale_groups() const { return stale_groups_; }

 private:
  std::vector<DiscoveredResource> resources_;
  std::set<std::string, std::less<>> stale_groups_;
};

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_DISCOVERY_H_
