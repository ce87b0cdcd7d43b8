#ifndef PORTCULLIS_MIGRATE_SIZING_H_
#define PORTCULLIS_MIGRATE_SIZING_H_

// Proposes a memory limit from the numbers of objects in the cluster, by the rule of
// docs/reference/platforms.md. One thread.

#include <cstddef>

#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

struct ClusterSize {
  std::size_t namespaces = 0;
  std::size_t rbac_objects = 0;
  std::size_t policies = 0;  // and exceptions
  std::size_t reported_objects = 0;
  std::size_t generated_objects = 0;
  std::size_t watched_objects = 0;  // of the kinds that trigger a rule or are cloned
  std::size_t crds = 0;
};

// Never less than the chart's default.
std::size_t MemoryLimitInMiB(const ClusterSize& size);

// The chart value `resources`, or null if the default is enough. Blocks.
Value ChooseResources(const Survey& survey, base::Arena& arena, Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_SIZING_H_
