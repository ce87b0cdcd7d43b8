#ifndef PORTCULLIS_MIGRATE_FLUX_DEPENDENTS_H_
#define PORTCULLIS_MIGRATE_FLUX_DEPENDENTS_H_

// Finds the Flux objects that wait for Kyverno. Once Kyverno is removed from Git, Flux no longer
// reconciles such an object (docs/migrating-from-kyverno.md). The functions block on the API
// server.

#include <string>
#include <vector>

#include "migrate/findings.h"
#include "migrate/installation.h"

namespace portcullis::migrate {

// Reports each Flux object that depends on Kyverno or checks its health. Returns the member
// `kyverno.flux` of plan.json, which still names Kyverno's Deployments and their owners after the
// uninstall has deleted them.
base::Result<Value> FindFluxDependents(background::ClusterClient& client, const Kyverno& kyverno,
                                       base::Arena& arena, Findings& findings);

// Returns the reasons why Kyverno must not be removed from Git yet. `planned` is the result of
// FindFluxDependents, or empty.
base::Result<std::vector<std::string>> FluxDependentObstacles(background::ClusterClient& client,
                                                              const Value& planned);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_FLUX_DEPENDENTS_H_
