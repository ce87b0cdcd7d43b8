#ifndef PORTCULLIS_MIGRATE_CONTROLLER_CHANGES_H_
#define PORTCULLIS_MIGRATE_CONTROLLER_CHANGES_H_

// Finds what the controllers of Portcullis would do first once they take over from Kyverno's (the
// cut-over), and which generated objects they would not keep synchronized. The functions block on
// the API server.

#include <functional>
#include <string>
#include <vector>

#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

// Calls `progress` for each trigger, and `unreadable` with each error that is temporary or a
// missing permission. Other errors of a rule become findings.
void FindControllerChanges(const Survey& survey, Findings& findings,
                           const std::function<void(const Value&)>& progress,
                           const std::function<void(const base::Error&)>& unreadable);

// Returns a sentence for each generated object that Kyverno's background controller may overwrite
// when it starts, and for each policy whose claims, volumes or Namespaces it would delete.
std::vector<std::string> RollbackObstacles(const Survey& survey);

// Returns the sources of synchronized classic clones that lack the label by which Kyverno notices a
// change of a source.
base::Result<std::vector<background::ObjectRef>> UnlabeledSources(const Survey& survey);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_CONTROLLER_CHANGES_H_
