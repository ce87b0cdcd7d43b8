#ifndef PORTCULLIS_MIGRATE_PROTECTION_H_
#define PORTCULLIS_MIGRATE_PROTECTION_H_

// Checks whether Helm, Flux or Argo CD could delete an object that must outlive Kyverno
// (docs/reference/migrate.md). The CRDs matter most, because deleting one deletes all its policies.
// The functions block on the API server.

#include <string>
#include <vector>

#include "migrate/reading.h"

namespace portcullis::migrate {

// Returns the reasons why removing Kyverno from Git could delete a CRD of policies or reports, or
// an object in `kept`. The entries of `kept` are NAMESPACE/RESOURCE/NAME.
base::Result<std::vector<std::string>> RemovalObstacles(background::ClusterClient& client,
                                                        const std::vector<std::string>& kept);

// Returns a warning about the CRDs of policies and reports that Flux or Argo CD visibly tracks, and
// that lack the annotation against pruning.
base::Result<std::vector<std::string>> PrunableDefinitions(background::ClusterClient& client);

// Returns the reasons why policies must not become deletable yet: Flux or Argo CD still deploys
// Kyverno, or may be waiting to prune a policy. `kyverno` is the member of that name in plan.json,
// and may be empty.
base::Result<std::vector<std::string>> FinishObstacles(background::ClusterClient& client,
                                                       const Value& kyverno);

// Returns a reason if Flux or Argo CD has values for this Deployment of Portcullis that it has not
// deployed. The policies of guard.yaml must then stay, because they may have refused those values,
// and the tool's next attempt would end enforcement.
base::Result<std::vector<std::string>> UndeployedValues(background::ClusterClient& client,
                                                        const Value& deployment);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_PROTECTION_H_
