#ifndef PORTCULLIS_MIGRATE_CONTROLLER_CHANGES_H_
#define PORTCULLIS_MIGRATE_CONTROLLER_CHANGES_H_

// What the controllers of Portcullis would do first after a cut-over, and which generated objects
// they would not keep synchronized. Blocks.

#include <functional>
#include <string>
#include <vector>

#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

// `progress` sees each trigger. `unreadable` gets what could not be read.
void FindControllerChanges(const Survey& survey, Findings& findings,
                           const std::function<void(const Value&)>& progress,
                           const std::function<void(const base::Error&)>& unreadable);

// Names each generated object that Kyverno's background controller may overwrite when it starts,
// and each policy whose claims, volumes or Namespaces it would delete.
std::vector<std::string> RollbackObstacles(const Survey& survey);

// The sources of synchronized classic clones that lack the label by which Kyverno notices their
// changes.
base::Result<std::vector<background::ObjectRef>> UnlabeledSources(const Survey& survey);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_CONTROLLER_CHANGES_H_
