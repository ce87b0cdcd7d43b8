#ifndef PORTCULLIS_SERVER_CRD_SCHEMAS_H_
#define PORTCULLIS_SERVER_CRD_SCHEMAS_H_

// Keeps the schemas of a cluster's CRDs compressed until a mutation needs one to merge lists.
// Uncompressed, they can take hundreds of megabytes. The class is thread-safe.

#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string>

#include "controllers/loaded_state.h"
#include "match/request.h"
#include "schema/cluster_schemas.h"
#include "schema/schema.h"

namespace portcullis::server {

// Returns the parts of a CRD that the server needs, as JSON.
std::string CrdText(const doc::Value& crd, bool with_schemas);
// Stores the CRD in `out`: without schemas in `text`, and compressed with schemas in `packed`.
void StoreCrd(const doc::Value& crd, controllers::ClusterObject& out);

class CrdSchemas {
 public:
  // `objects` must include the CRDs from which `types` was built.
  CrdSchemas(std::shared_ptr<const schema::TypeTable> types,
             std::span<const std::shared_ptr<const controllers::ClusterObject>> objects);

  // Returns a type table that includes the full schema of this custom resource. Returns null if the
  // resource has no CRD, or if its schema is unusable.
  std::shared_ptr<const schema::TypeTable> TypesFor(
      const match::GroupVersionResource& resource) const;

  // Returns a schema source that answers from `crds`, and asks `published` about the kinds that
  // have no CRD.
  static schema::ClusterSchemaSource SourceOf(std::shared_ptr<const CrdSchemas> crds,
                                              schema::ClusterSchemaSource published);

 private:
  const std::shared_ptr<const schema::TypeTable> types_;
  std::map<std::string, std::shared_ptr<const controllers::ClusterObject>> crds_;  // by name
  mutable std::mutex mutex_;
  mutable std::map<std::string, std::shared_ptr<const schema::TypeTable>> unpacked_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_CRD_SCHEMAS_H_
