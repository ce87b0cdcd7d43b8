// Decides which requirements of the policies, such as hosts to call and Secrets to read, a
// migration plan puts into the chart values, and reports some that it withholds.

#include "migrate/policy_requirements.h"

#include <algorithm>
#include <cstddef>

#include "analysis/analysis.h"
#include "mistakes/background_rules.h"

namespace portcullis::migrate {
namespace {

using controllers::Requirement;

bool PlansClientCa(const Survey& survey) { return !survey.own_values.StringAt("clientCA").empty(); }

// Returns true if the plan lets the webhook get a resource that triggers rules, so that it can
// check a request that claims to be about it. `policy` is the policy that needs this.
bool GrantsTriggerRead(const Survey& survey, const Requirement& read, const Value& policy,
                       Findings& findings) {
  // Without Kyverno's background controller, the plan enables no rule that has triggers.
  if (!survey.kyverno.Uses(Component::kBackground) || PlansClientCa(survey)) return false;
  if (read.risk.empty()) {
    findings.Note("trigger-read", read.entry,
                  "rules read who sends these, so values.yaml lets the webhook get them and check "
                  "their reviews",
                  Describe(policy));
    return true;
  }
  if (!survey.OwnValuesList("triggerReads", read.entry))
    findings.Attention(
        "trigger-unread", read.entry,
        "rules read who sends these, and any client that learns the webhook's key can pass for "
        "that "
        "user. To prevent that, copy triggerReads to my-values.yaml, and add this entry. " +
            std::string(read.risk),
        Describe(policy));
  return false;
}

// Returns true if Kyverno may get the Secret, and otherwise reports that it may not. `secret` is
// NAME or NAMESPACE/NAME.
bool GrantsRegistrySecret(const Survey& survey, const std::string& secret, const Value& policy,
                          Findings& findings) {
  const std::size_t slash = secret.find('/');
  const std::string ns = slash == std::string::npos ? survey.kyverno.ns : secret.substr(0, slash);
  const std::string name = secret.substr(slash + 1);
  if (survey.grants.Allows(Component::kAdmission, {"get", "", "secrets", ns, name})) return true;
  findings.Attention("permission-missing", Describe(policy),
                     "it needs to get the Secret " + ns + "/" + name +
                         ", which Kyverno may not do either; grant that to Kyverno and plan again, "
                         "or it keeps failing");
  return false;
}

bool GrantsCloudProvider(const Survey& survey, const std::string& provider, const Value& policy,
                         Findings& findings) {
  // The values already have the providers of this flag.
  if (IsAmong(survey.kyverno.admission().program().Flag("registryCredentialHelpers"), provider))
    return false;
  findings.Attention("cloud-identity", provider,
                     "these policies log in to registries with this provider, so values.yaml has "
                     "it in registry.providers. All other policies can then use that login too",
                     Describe(policy));
  return true;
}

// Returns true if the plan adds this requirement to the chart values here. The switch has no
// default, so that a new type of requirement does not compile until the plan decides about it.
bool IsGrantedByPlan(const Survey& survey, const Requirement& needed, const Value& policy,
                     Findings& findings) {
  switch (needed.type) {
    using enum Requirement::Type;
    case kTriggerRead:
      return GrantsTriggerRead(survey, needed, policy, findings);
    case kHost:
      return survey.KyvernoAllowsCallsOf(policy);
    case kRegistrySecret:
      return GrantsRegistrySecret(survey, needed.entry, policy, findings);
    case kCloudProvider:
      return GrantsCloudProvider(survey, needed.entry, policy, findings);
    case kKmsKey:
      return true;
    // The remaining types need no grant from this function. ChooseLookUps and ChooseRules grant
    // kLookUp, kParameters and kRule, as far as Kyverno has those permissions. Kyverno's flags and
    // Deployments decide kController, kExceptionNamespace and kTenantsHttp. The chart enables
    // kRegistry by default.
    case kLookUp:
    case kParameters:
    case kRule:
    case kController:
    case kExceptionNamespace:
    case kTenantsHttp:
    case kRegistry:
      return false;
  }
  PC_UNREACHABLE();
}

}  // namespace

std::vector<controllers::ChartGrant> ChooseGrants(const Survey& survey, Findings& findings) {
  controllers::ChartGrants out;
  for (const Value& document : survey.documents) {
    for (Requirement& needed : survey.RequirementsOf(document)) {
      if (!IsGrantedByPlan(survey, needed, document, findings)) continue;
      // ChartGrants would list an entry once for each of its risks.
      needed.risk = {};
      out.Add(needed);
    }
  }
  return out.All();
}

base::Result<std::vector<std::string>> MissingTriggerReads(const Survey& survey,
                                                           const Program& installed) {
  std::vector<std::string> out;
  if (!installed.Flag("client-ca").empty()) return out;
  base::Arena arena;
  PC_ASSIGN(const Value role,
            survey.client.Get("/apis/rbac.authorization.k8s.io/v1/clusterroles/portcullis", arena));
  Findings ignored;
  for (const controllers::ChartGrant& grant : ChooseGrants(survey, ignored)) {
    const Requirement& read = grant.requirement;
    if (read.type != Requirement::Type::kTriggerRead) continue;
    const auto allows_read = [&](const Value& rule) {
      return controllers::RuleAllows(rule, read.permission, "get");
    };
    if (std::ranges::none_of(doc::Items(role, "rules"), allows_read)) out.push_back(read.entry);
  }
  return out;
}

void FindRequesterWarnings(const Survey& survey, Findings& findings) {
  if (PlansClientCa(survey)) return;
  const mistakes::FailureFlags flags{.ignores_failures = survey.kyverno.IgnoresFailures(),
                                     .kyverno_compat = true};
  for (const background::TriggerRule& trigger : survey.catalog().rules()) {
    if (!trigger.IsEnabled(survey.controllers)) continue;
    for (const analysis::Rule& rule : analysis::RulesOf(survey.DocumentOf(*trigger.policy))) {
      if (rule.name != trigger.name) continue;
      for (const base::Error& one :
           mistakes::FindRequesterRisks(rule, trigger.CanGenerateRbac(), flags))
        findings.Note("requester", trigger.policy->Describe(),
                      one.path + ": " + one.message + " (" + one.hint + ")");
    }
  }
}

}  // namespace portcullis::migrate
