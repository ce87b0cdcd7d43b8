#ifndef PORTCULLIS_SCHEMA_CLUSTER_SCHEMAS_H_
#define PORTCULLIS_SCHEMA_CLUSTER_SCHEMAS_H_

// Looks up the schemas that only the target cluster knows: those of its CRDs and aggregated APIs,
// and those of built-in kinds if the cluster is newer than our tables. A mutation looks up a schema
// at the moment that it merges, because only then is the kind of the changed object known.
//
// A process has one target cluster, as in kubernetes_version.h. Thread-safe.

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "schema/schema.h"

namespace portcullis::schema {

// The result of a schema lookup. If `root` and `problem` are both empty, the cluster adds nothing
// to the schema in the table of kinds.
struct ClusterSchema {
  std::shared_ptr<const Schema> root = {};
  // True if the schema comes from an OpenAPI document. Unlike a CRD, such a document only describes
  // what the server accepts, and does not define it.
  bool is_published = false;
  std::string problem = {};  // why there is no `root`
};

using ClusterSchemaSource = std::function<ClusterSchema(GroupVersion, std::string_view kind)>;

// Sets the function that looks up schemas in the cluster. Any thread may call `source`. An empty
// function means that there is no cluster.
void SetClusterSchemas(ClusterSchemaSource source);

// Looks up a kind's schema in the cluster, unless `known` is already complete. `known` is the
// kind's schema in the table of kinds, or null.
ClusterSchema FindClusterSchema(const Schema* known, GroupVersion version, std::string_view kind);

// Returns true if the target cluster is newer than kNewestKubernetes, so that its built-in kinds
// may have more fields than our tables.
bool IsTargetNewer();
void SetTargetNewer(bool is_newer);

}  // namespace portcullis::schema

#endif  // PORTCULLIS_SCHEMA_CLUSTER_SCHEMAS_H_
