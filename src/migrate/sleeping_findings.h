#ifndef PORTCULLIS_MIGRATE_SLEEPING_FINDINGS_H_
#define PORTCULLIS_MIGRATE_SLEEPING_FINDINGS_H_

// Reports what each sleeping policy or exception would deny, exempt, write or delete. Those are the
// classic ones that Kyverno 1.20 stores but does not run (sleeping_policies.h). The functions are
// for one thread, and block on the API server.

#include <string>
#include <string_view>

#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

// Adds one finding for each sleeping policy and exception, which says in general what it would do.
void DescribeSleepingPolicies(const Survey& survey, Findings& findings);

// Reports what the sleeping policies and exceptions would do at admission if the request's stored
// object were created now.
base::Result<void> TrySleepingPolicies(const Survey& survey, background::Evaluator& evaluator,
                                       const match::AdmissionRequest& request, Findings& findings);

// Adds a finding that `policy` would `verb` the object. Returns false, and adds nothing, if the
// policy is not asleep.
bool AddSleepingEffect(const Survey& survey, const std::string& policy, std::string_view verb,
                       const std::string& object, Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_SLEEPING_FINDINGS_H_
