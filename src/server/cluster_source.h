#ifndef PORTCULLIS_SERVER_CLUSTER_SOURCE_H_
#define PORTCULLIS_SERVER_CLUSTER_SOURCE_H_

// The interface through which a PolicyFolder gets the policies and objects of a cluster. The thread
// that loads policies calls it.

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "controllers/loaded_state.h"
#include "lookup/cache.h"
#include "lookup/look_ups.h"
#include "schema/cluster_schemas.h"

namespace portcullis::server {

using ClusterObjects = std::vector<std::shared_ptr<const controllers::ClusterObject>>;

struct ClusterPolicies {
  ClusterObjects objects;  // The policies and CRDs. An unchanged object keeps the same pointer.
  // The `data` of Kyverno's ConfigMap as JSON, or empty if there is none.
  std::string kyverno_config = {};
  // The number of the last ClusterWatch::CatchUp() whose results `objects` includes.
  std::uint64_t epoch = 0;
  std::vector<lookup::AllowedLookUp> role_look_ups = {};  // see lookup/role_look_ups.h
  std::string account = {};  // the user that this process runs as, or empty if unknown
};

class ClusterSource {
 public:
  virtual ~ClusterSource() = default;
  // Returns the cluster's policies, or nullopt until the first lists are complete.
  virtual std::optional<ClusterPolicies> Policies() = 0;
  // Starts to watch `wanted`, and returns the objects that are known so far. Cache::roles is not
  // set in the result.
  virtual lookup::Cache Objects(const lookup::WantedObjects& wanted) = 0;
  // Returns the source of the cluster's published schemas (see PublishedSchemas::Follow). It is
  // empty if the cluster publishes none.
  virtual schema::ClusterSchemaSource Schemas(const std::set<std::string>& /*merged*/) {
    return {};
  }
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_CLUSTER_SOURCE_H_
