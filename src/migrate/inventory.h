#ifndef PORTCULLIS_MIGRATE_INVENTORY_H_
#define PORTCULLIS_MIGRATE_INVENTORY_H_

// Goes through each flag, ConfigMap key, Pod setting and object of a Kyverno installation, and
// reports those that are neither carried over nor known to be irrelevant
// (docs/reference/migrate.md). The functions block on the API server.

#include "migrate/findings.h"
#include "migrate/leftovers.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

void AccountForFlags(const Kyverno& kyverno, Findings& findings);
base::Result<void> AccountForKeys(const Survey& survey, Findings& findings);
void AccountForPodSettings(const Survey& survey, Findings& findings);
void AccountForObjects(const Survey& survey, const Leftovers& leftovers, Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_INVENTORY_H_
