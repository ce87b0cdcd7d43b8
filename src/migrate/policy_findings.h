#ifndef PORTCULLIS_MIGRATE_POLICY_FINDINGS_H_
#define PORTCULLIS_MIGRATE_POLICY_FINDINGS_H_

// The findings that policies give away by themselves, so that `migrate plan` and `migrate check`
// share them. Pure functions.

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "differences/finder.h"
#include "migrate/findings.h"
#include "migrate/reading.h"
#include "world/policy_sources.h"

namespace portcullis::migrate {

// An object that a policy applies to, by the policy's description.
using Examples = std::map<std::string, std::string>;

inline constexpr std::string_view kRepeatedChange =
    "While both engines enforce, in the cut-over and in a rollback, an object gets this change "
    "twice or more. Requests can then fail, for example because a Pod has two volumes of one name. "
    "Make the policy check whether the change is already present";

// Why a document does not load.
std::string FirstErrorOf(const world::PolicySource& source);
bool IsKyvernoDocument(const world::PolicySource& source);

// Kyverno's documents that do not load, and the rows of the table that are about the others. The
// findings borrow from the finder's table. Harmless rows give none, unless `is_verbose`.
base::Result<void> FindInPolicies(const differences::Finder& finder,
                                  std::span<const world::PolicySource> sources,
                                  const Examples& examples, Findings& findings,
                                  bool is_verbose = false,
                                  const differences::SingleVersionKinds& single = {});

// A finding for a row of the built-in table that only the caller can detect.
void AddDifference(std::string_view id, std::string subject, std::string object,
                   Findings& findings);
// `readers` are the policies that read it.
void FindTemplates(const Value& config_map, const std::vector<std::string>& readers,
                   Findings& findings);
// For a mutation that no object can be tried on.
void FindBlindPatches(const Value& policy, Findings& findings);
void FindServiceCalls(const Value& policy, Findings& findings);

// Who the engines are to the API server.
struct Identities {
  std::string kyverno_namespace;
  std::vector<std::string> accounts;  // of Kyverno
  std::vector<std::string> roles;     // the same
  std::string own_namespace;
};
// `document` is a policy, an exception or Kyverno's ConfigMap.
void FindNamedAccounts(const Value& document, const Identities& identities, Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_POLICY_FINDINGS_H_
