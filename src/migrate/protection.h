#ifndef PORTCULLIS_MIGRATE_PROTECTION_H_
#define PORTCULLIS_MIGRATE_PROTECTION_H_

// Whether Helm, Flux or Argo CD could delete what must outlive Kyverno, above all the CRDs, which
// take every policy with them (docs/reference/migrate.md). Blocks.

#include <string>
#include <vector>

#include "migrate/reading.h"

namespace portcullis::migrate {

// Why removing Kyverno from Git could delete a CRD of policies or reports, or one of `kept`, whose
// entries are NAMESPACE/RESOURCE/NAME.
base::Result<std::vector<std::string>> RemovalObstacles(background::ClusterClient& client,
                                                        const std::vector<std::string>& kept);

// The same for those of the CRDs that Flux or Argo CD visibly tracks, and may prune.
base::Result<std::vector<std::string>> PrunableDefinitions(background::ClusterClient& client);

// Why policies must not become deletable yet: Flux or Argo CD still deploys Kyverno, or may be
// waiting to prune one. `kyverno` is that member of plan.json, and may be empty.
base::Result<std::vector<std::string>> FinishObstacles(background::ClusterClient& client,
                                                       const Value& kyverno);

// Why the guard must stay: Flux or Argo CD has values for this Deployment of Portcullis that it has
// not deployed. If the guard has refused them, the next attempt would end enforcement.
base::Result<std::vector<std::string>> UndeployedValues(background::ClusterClient& client,
                                                        const Value& deployment);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_PROTECTION_H_
