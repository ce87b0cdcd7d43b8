#ifndef PORTCULLIS_SERVER_SERVED_KINDS_H_
#define PORTCULLIS_SERVER_SERVED_KINDS_H_

// Definitions of the kinds that a cluster serves without a CRD that the server reads: aggregated
// APIs, Kyverno's own kinds, and built-in kinds of a newer Kubernetes. They give policies the scope
// and resource name of those kinds. Pure function.

#include <map>
#include <memory>
#include <string>

#include "controllers/loaded_state.h"
#include "kube/discovery.h"

namespace portcullis::server {

// By "plural.group", each as a CustomResourceDefinition without a schema.
using ServedKinds = std::map<std::string, std::shared_ptr<const controllers::ClusterObject>>;

// Every served kind that is not built in. An unchanged kind keeps its object
// from `previous`, and so do the kinds of a group whose API server does not answer.
ServedKinds ServedKindsOf(const kube::ApiDiscovery& discovery, const ServedKinds& previous);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_SERVED_KINDS_H_
