#ifndef PORTCULLIS_SERVER_CLUSTER_SOURCE_H_
#define PORTCULLIS_SERVER_CLUSTER_SOURCE_H_

// Where a PolicyFolder finds what a cluster has. Called by the thread that loads policies.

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
  ClusterObjects objects;           // policies and CRDs: the same pointers while nothing changes
  std::string kyverno_config = {};  // `data` of Kyverno's ConfigMap as JSON; empty: none
  std::uint64_t epoch = 0;          // the last catch-up that they include (ClusterWatch::CatchUp)
  std::vector<lookup::AllowedLookUp> role_look_ups = {};  // lookup/role_look_ups.h
  std::string account = {};  // the user that this process runs as; empty: not known
};

class ClusterSource {
 public:
  virtual ~ClusterSource() = default;
  // Nullopt: the first lists are not complete.
  virtual std::optional<ClusterPolicies> Policies() = 0;
  // Watches `wanted` from now on, and returns what is known so far, without `roles`.
  virtual lookup::Cache Objects(const lookup::WantedObjects& wanted) = 0;
  // As PublishedSchemas::Follow. Empty: the cluster publishes none.
  virtual schema::ClusterSchemaSource Schemas(const std::set<std::string>& /*merged*/) {
    return {};
  }
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_CLUSTER_SOURCE_H_
