#ifndef PORTCULLIS_MIGRATE_VALUES_H_
#define PORTCULLIS_MIGRATE_VALUES_H_

// The chart values that give Portcullis the settings of a Kyverno installation. One thread.

#include <string>
#include <vector>

#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

// The values live in the arena.
struct ChartValues {
  Value values;       // in force from the first step on
  Value controllers;  // added by the cut-over
  std::vector<Value> bindings;
  Value settings;  // kyvernoSettings, which the uninstall adds
};

// `image` may be empty. Blocks.
ChartValues ChooseValues(const Survey& survey, const std::string& image, base::Arena& arena,
                         Findings& findings);

// The value kyvernoSettings for Kyverno's ConfigMap, which may be null.
Value SettingsOf(const Value& config, base::Arena& arena);

// Returns a sentence for each policy that does not load, and for each setting that the policies
// need and the installed Portcullis lacks. It blocks on the API server.
base::Result<std::vector<std::string>> PolicyObstacles(const Survey& survey,
                                                       const Program& installed);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_VALUES_H_
