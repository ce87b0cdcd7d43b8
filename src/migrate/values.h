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

// Why the installed Portcullis would deny requests that the policies allow, if it enforced now.
std::vector<std::string> PolicyObstacles(const Survey& survey, const Program& installed);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_VALUES_H_
