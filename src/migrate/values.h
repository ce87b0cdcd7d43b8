#ifndef PORTCULLIS_MIGRATE_VALUES_H_
#define PORTCULLIS_MIGRATE_VALUES_H_

// Chooses the chart values that give Portcullis the settings of a Kyverno installation. The
// functions are for one thread.

#include <string>
#include <vector>

#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

// The chart values of a plan. They live in the arena that was passed to ChooseValues.
struct ChartValues {
  Value values;       // in force from the first step on
  Value controllers;  // added by the cut-over
  std::vector<Value> bindings;
  Value settings;  // kyvernoSettings, which the uninstall adds
  // If false, the uninstall also ends the prediction of Kyverno (prediction_end.h).
  bool needs_prediction = true;
};

// `image` is the image of Portcullis, and may be empty. The function blocks on the API server.
ChartValues ChooseValues(const Survey& survey, const std::string& image, base::Arena& arena,
                         Findings& findings);

// Returns the chart value kyvernoSettings that replaces Kyverno's ConfigMap. `config` may be null.
Value SettingsOf(const Value& config, base::Arena& arena);

// Returns a sentence for each policy that does not load, and for the lookups, hosts, trigger reads,
// KMS settings and exception namespaces that the policies need and the installed Portcullis lacks.
// It blocks on the API server.
base::Result<std::vector<std::string>> PolicyObstacles(const Survey& survey,
                                                       const Program& installed);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_VALUES_H_
