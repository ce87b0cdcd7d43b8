#ifndef PORTCULLIS_MIGRATE_FLUX_DEPENDENTS_H_
#define PORTCULLIS_MIGRATE_FLUX_DEPENDENTS_H_

// What waits for Kyverno in Flux. Once Kyverno is removed from Git, Flux no longer reconciles it
// (docs/migrating-from-kyverno.md). Blocks.

#include <string>
#include <vector>

#include "migrate/findings.h"
#include "migrate/installation.h"

namespace portcullis::migrate {

// Tells what depends on Kyverno or checks its health. Returns the member `kyverno.flux` of
// plan.json, in which Kyverno's objects and their owners outlive the uninstall.
base::Result<Value> FindFluxDependents(background::ClusterClient& client, const Kyverno& kyverno,
                                       base::Arena& arena, Findings& findings);

// Why Kyverno must not leave Git yet. `planned` is what FindFluxDependents has returned, or empty.
base::Result<std::vector<std::string>> FluxDependentObstacles(background::ClusterClient& client,
                                                              const Value& planned);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_FLUX_DEPENDENTS_H_
