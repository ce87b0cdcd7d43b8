#ifndef PORTCULLIS_MIGRATE_SIZING_H_
#define PORTCULLIS_MIGRATE_SIZING_H_

// Proposes a memory limit from the numbers of objects in the cluster, by the formula in
// docs/reference/platforms.md. The functions are for one thread.

#include <cstddef>

#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

struct ClusterSize {
  std::size_t namespaces = 0;
  std::size_t rbac_objects = 0;
  std::size_t policies = 0;  // the number of policies and exceptions
  std::size_t reported_objects = 0;
  std::size_t generated_objects = 0;
  // The number of objects of the kinds that trigger a rule or are cloned.
  std::size_t watched_objects = 0;
  std::size_t crds = 0;
};

// Returns the proposed limit, which is never less than the chart's default.
std::size_t MemoryLimitInMiB(const ClusterSize& size);

// Returns the chart value `resources`, or a null value if the default is enough. It blocks on the
// API server.
Value ChooseResources(const Survey& survey, base::Arena& arena, Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_SIZING_H_
