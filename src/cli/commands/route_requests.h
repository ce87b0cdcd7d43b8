#ifndef PORTCULLIS_CLI_COMMANDS_ROUTE_REQUESTS_H_
#define PORTCULLIS_CLI_COMMANDS_ROUTE_REQUESTS_H_

// Requests for `webhooks route`, in the forms in which people have them:
//
//   - {id: exec, operation: CONNECT, resource: {version: v1, resource: pods}, subResource: exec,
//      namespace: shop, name: web, namespaceLabels: {env: prod}, object: {...}, oldObject: {...}}
//
// an AdmissionReview, or a manifest, which stands for its creation. An object that is not given is
// taken to have a name and nothing else.

#include <optional>
#include <string>
#include <vector>

#include "base/arena.h"
#include "cli/args/args.h"
#include "engine/snapshot.h"
#include "input/document_stream.h"
#include "match/request.h"
#include "pipeline/inputs/diagnostics.h"

namespace portcullis::cli {

struct RoutedRequest {
  std::string id;
  match::AdmissionRequest request;
  doc::Value namespace_labels;  // null: not given
  base::SourceSpan span;
};

// Returns the Namespaces among the manifests, and rewinds `stream`, into which they view.
std::vector<input::Document> NamespacesAmongRequests(input::DocumentStream& stream);

// What cannot be read goes to `sink`. Requests view into `stream`, `snapshot` and `arena`.
// `user_info` is for those that say nobody; null: nobody.
std::vector<RoutedRequest> ReadRoutedRequests(input::DocumentStream& stream,
                                              const engine::Snapshot& snapshot,
                                              const doc::Value& user_info, DiagnosticSink& sink,
                                              base::Arena& arena);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_ROUTE_REQUESTS_H_
