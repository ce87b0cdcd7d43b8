#ifndef PORTCULLIS_SCHEMA_CLUSTER_SCHEMAS_H_
#define PORTCULLIS_SCHEMA_CLUSTER_SCHEMAS_H_

// The schemas that only the target cluster knows: those of its CRDs and aggregated APIs, and those
// of built-in kinds if it is newer than our tables. A mutation asks for one when it merges, because
// only then is it known which kinds it changes.
//
// A process has one target cluster, as in kubernetes_version.h. Thread-safe.

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "schema/schema.h"

namespace portcullis::schema {

// Without `root` and `problem`, the cluster has nothing to add to the table of kinds.
struct ClusterSchema {
  std::shared_ptr<const Schema> root = {};
  // It is from an OpenAPI document. Unlike a CRD, that only describes what the server accepts.
  bool is_published = false;
  std::string problem = {};  // why there is no `root`
};

using ClusterSchemaSource = std::function<ClusterSchema(GroupVersion, std::string_view kind)>;

// Any thread may call `source`. An empty one means that there is no cluster.
void SetClusterSchemas(ClusterSchemaSource source);

// Asks the cluster, unless `known` is complete. That is the schema in the table of kinds, or null.
ClusterSchema FindClusterSchema(const Schema* known, GroupVersion version, std::string_view kind);

// Whether the target is newer than kNewestKubernetes, so that built-in kinds may have more fields.
bool IsTargetNewer();
void SetTargetNewer(bool is_newer);

}  // namespace portcullis::schema

#endif  // PORTCULLIS_SCHEMA_CLUSTER_SCHEMAS_H_
