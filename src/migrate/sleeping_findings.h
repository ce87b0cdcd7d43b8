#ifndef PORTCULLIS_MIGRATE_SLEEPING_FINDINGS_H_
#define PORTCULLIS_MIGRATE_SLEEPING_FINDINGS_H_

// What each sleeping policy or exception would deny, exempt, write or delete
// (sleeping_policies.h). One thread; blocks.

#include <string>
#include <string_view>

#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

// One finding for each, with what its rules do to any object.
void DescribeSleepingPolicies(const Survey& survey, Findings& findings);

// What they would do at admission if the stored object were created now.
base::Result<void> TrySleepingPolicies(const Survey& survey, background::Evaluator& evaluator,
                                       const match::AdmissionRequest& request, Findings& findings);

// Adds that `policy` would `verb` the object. False: it is not asleep, and nothing was added.
bool AddSleepingEffect(const Survey& survey, const std::string& policy, std::string_view verb,
                       const std::string& object, Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_SLEEPING_FINDINGS_H_
