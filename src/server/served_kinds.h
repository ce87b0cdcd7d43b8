#ifndef PORTCULLIS_SERVER_SERVED_KINDS_H_
#define PORTCULLIS_SERVER_SERVED_KINDS_H_

// Builds definitions for the kinds that a cluster serves without a CRD that this server reads:
// aggregated APIs, Kyverno's own kinds, and built-in kinds of a newer Kubernetes. Policies get the
// scope and resource name of those kinds from these definitions. The function has no side effects.

#include <map>
#include <memory>
#include <string>

#include "controllers/loaded_state.h"
#include "kube/discovery.h"

namespace portcullis::server {

// Maps "plural.group" to a CustomResourceDefinition without a schema.
using ServedKinds = std::map<std::string, std::shared_ptr<const controllers::ClusterObject>>;

// Returns a definition for every served kind that is not built in. An unchanged kind keeps its
// object from `previous`, and so do the kinds of a group whose API server does not answer.
ServedKinds ServedKindsOf(const kube::ApiDiscovery& discovery, const ServedKinds& previous);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_SERVED_KINDS_H_
