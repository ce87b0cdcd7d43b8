#ifndef PORTCULLIS_SERVER_CRD_SCHEMAS_H_
#define PORTCULLIS_SERVER_CRD_SCHEMAS_H_

// The schemas of a cluster's CRDs can take hundreds of megabytes, and only mutations need them, to
// merge lists. They stay compressed until such a request arrives. Thread-safe.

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

// The parts of a CRD that the server needs, as JSON.
std::string CrdText(const doc::Value& crd, bool with_schemas);
// Sets `text` and `packed`.
void StoreCrd(const doc::Value& crd, controllers::ClusterObject& out);

class CrdSchemas {
 public:
  // `objects` includes the CRDs that `types` was made of.
  CrdSchemas(std::shared_ptr<const schema::TypeTable> types,
             std::span<const std::shared_ptr<const controllers::ClusterObject>> objects);

  // The kinds, with the schema of this custom resource. Null: it is none, or its schema is
  // unusable.
  std::shared_ptr<const schema::TypeTable> TypesFor(
      const match::GroupVersionResource& resource) const;

  // Answers from `crds`, and asks `published` about the kinds that have no CRD.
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
