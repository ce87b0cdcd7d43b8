#ifndef PORTCULLIS_MIGRATE_POLICY_FINDINGS_H_
#define PORTCULLIS_MIGRATE_POLICY_FINDINGS_H_

// Produces the findings that can be derived from the policies alone, which `migrate plan` and
// `migrate check` share. The functions are pure.

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "differences/finder.h"
#include "migrate/findings.h"
#include "migrate/reading.h"
#include "world/policy_reads.h"
#include "world/policy_sources.h"

namespace portcullis::migrate {

// Maps the description of a policy to that of one object which the policy applies to.
using Examples = std::map<std::string, std::string>;

inline constexpr std::string_view kRepeatedChange =
    "While both engines enforce, in the cut-over and in a rollback, an object gets this change "
    "twice or more. Requests can then fail, for example because a Pod has two volumes of one name. "
    "Make the policy check whether the change is already present";

// Returns the first line of the first error of a document that does not load.
std::string FirstErrorOf(const world::PolicySource& source);
bool IsKyvernoDocument(const world::PolicySource& source);

// Reports Kyverno's documents that do not load, and the rows of the table of differences that
// concern the other documents. The findings borrow from the finder's table. A harmless row is
// reported only if `is_verbose` is true.
base::Result<void> FindInPolicies(const differences::Finder& finder,
                                  std::span<const world::PolicySource> sources,
                                  const Examples& examples, Findings& findings,
                                  bool is_verbose = false,
                                  const differences::SingleVersionKinds& single = {});

// Adds a finding for a row of the built-in table of differences that only the caller can detect.
void AddDifference(std::string_view id, std::string subject, std::string object,
                   Findings& findings);
// Reports each of `readers`, the policies that read the ConfigMap, if the ConfigMap's data has a
// `{{ }}` variable.
void FindTemplates(const Value& config_map, const std::vector<world::Reader>& readers,
                   Findings& findings);
// Reports a mutation that would change a list again each time that it runs. It reads only the
// policy, so it serves when there is no object to try the mutation on.
void FindBlindPatches(const Value& policy, Findings& findings);
void FindServiceCalls(const Value& policy, Findings& findings);

// The names under which the API server knows the two engines.
struct Identities {
  std::string kyverno_namespace;
  std::vector<std::string> accounts;  // Kyverno's service accounts
  std::vector<std::string> roles;     // Kyverno's ClusterRoles
  std::string own_namespace;
};
// Reports a document that names an account or role of Kyverno, but none of Portcullis. Each rule of
// a policy is checked separately. `document` is a policy, an exception or Kyverno's ConfigMap.
void FindNamedAccounts(const Value& document, const Identities& identities, Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_POLICY_FINDINGS_H_
