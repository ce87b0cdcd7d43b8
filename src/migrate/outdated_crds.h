#ifndef PORTCULLIS_MIGRATE_OUTDATED_CRDS_H_
#define PORTCULLIS_MIGRATE_OUTDATED_CRDS_H_

// The CRDs of a cluster that cannot store a field that Portcullis knows. Blocks.

#include <string>
#include <vector>

#include "background/cluster/cluster_client.h"

namespace portcullis::migrate {

// One line for each: "policyexceptions.policies.kyverno.io: it drops spec.validations".
base::Result<std::vector<std::string>> OutdatedCrds(background::ClusterClient& client);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_OUTDATED_CRDS_H_
