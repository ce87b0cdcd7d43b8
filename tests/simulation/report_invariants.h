#ifndef PORTCULLIS_TESTS_SIMULATION_REPORT_INVARIANTS_H_
#define PORTCULLIS_TESTS_SIMULATION_REPORT_INVARIANTS_H_

// Checks the policy reports of a History in the cluster at rest.

#include <map>
#include <string>

#include "doc/accessors.h"
#include "model.h"
#include "verdict.h"

namespace portcullis::simulation {

inline void CheckReports(const Model& model, const std::map<std::string, Value>& objects,
                         Verdict& verdict) {
  const bool has_policy = !model.Find("clusterpolicies//audit").is_null();
  for (const auto& [key, object] : objects) {
    if (object.StringAt("kind") == "Job" && has_policy &&
        model.Find("policyreports/shop/" + UidOf(object)).is_null())
      verdict.Break(9, key + " has no report");
    if (object.StringAt("kind") != "PolicyReport") continue;
    const Value scope = MapAt(object, "scope");
    const std::string subject =
        (scope.StringAt("kind") == "Job" ? "jobs/shop/" : "deployments/shop/") +
        std::string(scope.StringAt("name"));
    if (UidOf(model.Find(subject)) != scope.StringAt("uid"))
      verdict.Break(9, "the report of " + subject + " outlives it");
    for (const Value& result : doc::Items(object, "results")) {
      const std::string policy(result.StringAt("policy"));
      if (!model.HasPolicy(policy))
        verdict.Break(9, "the report of " + subject + " outlives the policy " + policy);
    }
  }
}

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_REPORT_INVARIANTS_H_
