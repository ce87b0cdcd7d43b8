#include "pipeline/gate/policy_selection.h"

#include <algorithm>
#include <string>
#include <vector>

#include "base/text.h"
#include "report/findings.h"
#include "report/results.h"

namespace portcullis::pipeline {
namespace {

// Returns true if a pattern of --only matches the policy's name, or its NAMESPACE/NAME.
bool NamesSelectedPolicy(std::string_view pattern, const std::string& ns, const std::string& name) {
  return base::WildcardMatch(pattern, name) ||
         (!ns.empty() && base::WildcardMatch(pattern, ns + "/" + name));
}

}  // namespace

bool IsSelectedPolicy(const Options& options, const policy::PolicyInfo& policy) {
  if (!options.severity.empty() &&
      report::SeverityRank(policy.severity) > report::SeverityRank(options.severity)) {
    return false;
  }
  return options.only.empty() || std::ranges::any_of(options.only, [&](const std::string& name) {
           return NamesSelectedPolicy(name, policy.ns, policy.name);
         });
}

void CheckPolicySelection(const Options& options, const world::PolicySources& policies,
                          DiagnosticSink& sink) {
  std::vector<std::string> names;
  for (const std::string& only : options.only) {
    bool known = false;
    names.clear();
    for (const world::PolicySource& source : policies.all()) {
      const input::Document& policy = source.document;
      names.emplace_back(policy.name());
      known =
          known || NamesSelectedPolicy(only, std::string(policy.namespace_name()), names.back());
    }
    if (known) continue;
    base::Error error(base::ErrorCode::kNotFound, "--only: no policy is named " + only);
    const std::string_view near = base::ClosestName(only, names);
    if (!near.empty()) error.hint = "did you mean " + std::string(near) + "?";
    sink.Error(error);
  }
}

}  // namespace portcullis::pipeline
