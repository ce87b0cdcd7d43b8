#ifndef PORTCULLIS_MIGRATE_MUTATION_ORDER_H_
#define PORTCULLIS_MIGRATE_MUTATION_ORDER_H_

// Finds mutations whose result may depend on their order, which differs between the engines. It
// reads the policies' texts, because stored objects already have the winner's value.

#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

void FindCompetingMutations(const Survey& survey, Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_MUTATION_ORDER_H_
