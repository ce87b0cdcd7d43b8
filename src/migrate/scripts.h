#ifndef PORTCULLIS_MIGRATE_SCRIPTS_H_
#define PORTCULLIS_MIGRATE_SCRIPTS_H_

// Produces the files of a plan (docs/reference/migrate.md). Its scripts check each step with
// `migrate status`, and can be run again, in any order, after any interruption. The functions are
// pure.

#include <string>
#include <string_view>
#include <vector>

#include "migrate/leftovers.h"
#include "migrate/plan_file.h"
#include "migrate/values.h"

namespace portcullis::migrate {

// The flags that the scripts inherit. Paths are absolute. `kubeconfig` and `context` may be empty.
struct ScriptOptions {
  std::string kubeconfig;
  std::string context;
  std::string chart;
};

// Returns the names of the files that PlanFiles may leave out. The caller must then delete the
// copies that an earlier plan has written.
std::vector<std::string> OptionalPlanFiles();

std::vector<PlanFile> PlanFiles(const Survey& survey, const ChartValues& values,
                                const Leftovers& leftovers, const ScriptOptions& options);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_SCRIPTS_H_
