#ifndef PORTCULLIS_MIGRATE_OUTDATED_CRDS_H_
#define PORTCULLIS_MIGRATE_OUTDATED_CRDS_H_

// Finds the CRDs of a cluster that cannot store a field that Portcullis knows. The function blocks
// on the API server.

#include <string>
#include <vector>

#include "background/cluster/cluster_client.h"

namespace portcullis::migrate {

// Returns one line for each such CRD, such as "policyexceptions.policies.kyverno.io: it drops
// spec.validations".
base::Result<std::vector<std::string>> OutdatedCrds(background::ClusterClient& client);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_OUTDATED_CRDS_H_
