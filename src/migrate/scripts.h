#ifndef PORTCULLIS_MIGRATE_SCRIPTS_H_
#define PORTCULLIS_MIGRATE_SCRIPTS_H_

// The files of a plan. The scripts check each step with `migrate status`, and can be run again, in
// any order, after any interruption (docs/reference/migrate.md). Pure functions.

#include <string>
#include <string_view>
#include <vector>

#include "migrate/leftovers.h"
#include "migrate/plan_file.h"
#include "migrate/values.h"

namespace portcullis::migrate {

// Paths are absolute. Both of the first two may be empty.
struct ScriptOptions {
  std::string kubeconfig;
  std::string context;
  std::string chart;
};

// The names of the files that PlanFiles may leave out. Those of an earlier plan must then go.
std::vector<std::string> OptionalPlanFiles();

std::vector<PlanFile> PlanFiles(const Survey& survey, const ChartValues& values,
                                const Leftovers& leftovers, const ScriptOptions& options);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_SCRIPTS_H_
