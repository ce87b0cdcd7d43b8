#ifndef PORTCULLIS_SCHEMA_OPENAPI_DOCUMENT_H_
#define PORTCULLIS_SCHEMA_OPENAPI_DOCUMENT_H_

// Holds the schemas from the OpenAPI v3 document of one API group version, with only the details
// that a structured merge needs (docs/spec/kubernetes-admission.md 3.4). They have no validation
// rules, and must not be used for defaulting. Immutable once read.

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "schema/cluster_schemas.h"

namespace portcullis::schema {

class OpenApiDocument {
 public:
  // Reads the schemas from `document`, which may be freed afterwards. Fails if a `$ref` names a
  // missing definition.
  static base::Result<std::shared_ptr<const OpenApiDocument>> Read(const doc::Value& document);

  // Returns the path at which an API server serves the document, such as
  // "/openapi/v3/apis/apps/v1".
  static std::string PathOf(GroupVersion version);

  // Returns the schema of a kind. The result keeps `document` alive.
  static ClusterSchema Find(const std::shared_ptr<const OpenApiDocument>& document,
                            GroupVersion version, std::string_view kind);

  std::size_t bytes() const { return arena_.bytes_reserved(); }

 private:
  base::Arena arena_;
  // The root schemas, keyed by group, version and kind.
  std::map<std::tuple<std::string_view, std::string_view, std::string_view>, const Schema*> kinds_;
};

}  // namespace portcullis::schema

#endif  // PORTCULLIS_SCHEMA_OPENAPI_DOCUMENT_H_
