// Reports where Kyverno's version, flags, ConfigMap and service accounts would make a cluster
// behave differently under Portcullis. It implements a part of differences.h.

#include <algorithm>
#include <string>
#include <vector>

#include "background/cluster/objects.h"
#include "background/excluded_users.h"
#include "go/text.h"
#include "migrate/differences.h"
#include "migrate/keys.h"

namespace portcullis::migrate {
namespace {

// Returns whether Kyverno's libraries use this environment variable to choose whom to trust or how
// to log in.
bool IsTrustVariable(std::string_view name) {
  constexpr std::string_view kStarts[] = {
      "SIGSTORE_", "COSIGN_", "SSL_CERT_", "DOCKER_CONFIG", "GITHUB_TOKEN",      "AWS_",
      "AZURE_",    "GOOGLE_", "VAULT_",    "BAO_",          "REGISTRY_AUTH_FILE"};
  return std::ranges::any_of(kStarts,
                             [name](std::string_view start) { return name.starts_with(start); });
}

// Reports a list under the key `webhooks` of Kyverno's ConfigMap. Current versions of Kyverno
// ignore such a list, while Portcullis reads it, as older versions did.
void CheckIgnoredValues(const Survey& survey, Findings& findings) {
  const std::string_view hooks = go::TrimSpace(MapAt(survey.config, "data").StringAt("webhooks"));
  if (!hooks.starts_with('[')) return;
  findings.Attention("setting", "webhooks",
                     "Kyverno ignores a list in this key of its ConfigMap. Portcullis applies the "
                     "first item, and can then admit what Kyverno denies; correct or remove it",
                     std::string(hooks));
}

// Reports the policies that act on existing objects, if Kyverno's ConfigMap has webhook selectors
// beyond the usual ones. Kyverno's controllers ignore those selectors, and the controllers of
// Portcullis obey them.
void CheckSelectors(const Survey& survey, Findings& findings) {
  const std::string usual[] = {
      "kubernetes.io/metadata.name", "NotIn", "kube-system", "kube-node-lease", survey.kyverno.ns,
      survey.found.portcullis.ns};
  bool is_own = false;
  for (const Value& selector :
       {survey.view->selectors.namespace_selector, survey.view->selectors.object_selector}) {
    ForEachMember(selector, [&](std::string_view, const Value& value) {
      is_own = is_own || (value.is_string() && std::ranges::count(usual, value.as_string()) == 0);
    });
  }
  const auto add_finding = [&](const background::PolicyEntry& policy) {
    findings.Attention(
        "setting", "webhooks",
        "these policies no longer act on existing objects that the selectors in this key of "
        "Kyverno's ConfigMap exempt. Objects that are already generated stay synchronized",
        policy.Describe());
  };
  if (!is_own) return;
  for (const background::PolicyEntry& policy : survey.catalog().policies()) {
    if (!policy.schedule.empty() || policy.Has(policy::RuleType::kMutateExisting))
      add_finding(policy);
  }
  for (const background::TriggerRule& rule : survey.catalog().rules()) {
    if (rule.on_existing) add_finding(*rule.policy);
  }
}

void CheckKyvernoVersion(const Kyverno& kyverno, Findings& findings) {
  const auto add_finding = [&](const char* message) {
    findings.Attention("untested-version", "Kyverno " + kyverno.Version(), message);
  };
  if (!kyverno.KnownVersion()) {
    add_finding(
        "neither its image nor its labels tell its version, so the plan assumes 1.20, which runs "
        "no classic policies");
  } else if (kyverno.IsOlderThan({19, 0})) {
    add_finding(
        "the migration from this version is not tested. Rehearse on a staging cluster, or "
        "upgrade to 1.19, and no further: 1.20 no longer runs classic policies");
  } else if (!kyverno.IsOlderThan({21, 0})) {
    add_finding("the plan knows only Kyverno 1.19 and 1.20; rehearse on a staging cluster");
  }
}

void CheckFlags(const Survey& survey, Findings& findings) {
  const Kyverno& kyverno = survey.kyverno;
  if (const std::string_view tool = kyverno.admission().Synchronizer(); !tool.empty())
    findings.Attention("synchronized", Describe(kyverno.admission().object),
                       std::string(tool) +
                           " would start Kyverno again. Suspend that before the cut-over, and run "
                           "the scripts with KYVERNO_SYNC_SUSPENDED=yes");
  const Program admission = kyverno.admission().program();
  if (kyverno.ProtectsManagedResources(Component::kAdmission))
    findings.Attention("setting", "--protectManagedResources",
                       "Portcullis does not deny changes of generated objects; the policy in "
                       "examples/generated-objects/protect.yaml does");
  for (const Value& variable : doc::Items(admission.container(), "env")) {
    if (const std::string name(variable.StringAt("name"));
        IsTrustVariable(name) && !IsKmsSetting(name))
      findings.Attention("setting", name,
                         "this variable of Kyverno is not carried over; put what it stands for "
                         "into the values below registry, or into extraEnv");
  }
  for (const Value& mount : doc::Items(admission.container(), "volumeMounts")) {
    if (mount.StringAt("mountPath").starts_with("/etc/ssl"))
      findings.Attention("setting", "CA certificates",
                         "Kyverno has its own; put those of private registries and services into "
                         "the value registry.ca");
  }
  const bool excludes_users =
      survey.view->filter != nullptr &&
      background::ExcludesUsers(*survey.view->filter, survey.view->selectors.conditions);
  for (const background::TriggerRule& rule : survey.catalog().rules()) {
    if (excludes_users && rule.generates && (rule.synchronizes || rule.follows_watch()))
      AddDifference("unseen-deletions", "ConfigMap " + kyverno.ns + "/" + kyverno.ConfigMapName(),
                    rule.policy->Describe(), findings);
  }
  if (survey.config.is_null())
    findings.Note("setting", "ConfigMap " + kyverno.ns + "/" + kyverno.ConfigMapName(),
                  "it does not exist, so no filters apply");
}

void CheckExceptions(const Survey& survey, Findings& findings) {
  const Program admission = survey.kyverno.admission().program();
  const auto planned = world::ExceptionSettings::OfServer(survey.exception_namespaces, false);
  const world::ExceptionSettings chosen = survey.ChosenExceptionSettings();
  const bool is_guessed =
      !survey.exception_namespaces.empty() && admission.Flag("exceptionNamespace").empty();
  if (is_guessed)
    findings.Attention(
        "setting", "--exceptionNamespace",
        "without it, Kyverno before 1.19.3 and 1.20.1 applies CEL exceptions from "
        "all namespaces, and no classic ones. Portcullis applies both from "
        "exceptionNamespaces, which now has the namespaces that hold CEL exceptions");
  if (std::ranges::count(chosen.namespaces, "*") != 0)
    findings.Attention(
        "exceptions-everywhere", "exceptionNamespaces: [\"*\"]",
        "whoever may create a PolicyException in any namespace can switch off every policy, also "
        "those of other tenants. Instead, list your central namespaces in my-values.yaml, and set "
        "selfServiceExceptions: true, so that teams can exempt only their own workloads from the "
        "policies that allow it; see docs/exceptions.md#self-service");
  for (const ExceptionPlace& exception : survey.exceptions) {
    const bool is_applied = planned.Trusts(exception.ns) && !(is_guessed && exception.is_classic);
    if (chosen.Trusts(exception.ns)) {
      if (!is_applied)
        findings.Attention("exception-starts", "PolicyExceptions",
                           "Kyverno ignores these, and Portcullis will apply them",
                           exception.description);
    } else if (is_applied) {
      findings.Attention(
          "exception-ends", "PolicyExceptions",
          std::string("Kyverno applies these, but exceptionNamespaces in my-values.yaml lacks "
                      "their namespace. ") +
              (chosen.self_service ? "They will exempt only objects of their own namespace, and "
                                     "only from the validation of policies that allow self-service"
                                   : "They will exempt nothing"),
          exception.description);
    } else if (chosen.self_service) {
      findings.Attention("exception-starts", "PolicyExceptions",
                         "Kyverno ignores these, and Portcullis will apply them to the policies "
                         "that allow self-service",
                         exception.description);
    } else {
      findings.Note("exception-ignored", "PolicyExceptions",
                    "neither engine applies exceptions from these namespaces",
                    exception.description);
    }
  }
}

// Reports each exception that names the namespaced policy of another namespace, if Kyverno keeps
// it from that policy.
void CheckExceptionReach(const Survey& survey, Findings& findings) {
  if (!survey.kyverno.ConfinesExceptions() ||
      std::ranges::count(survey.exception_namespaces, "*") == 0)
    return;
  const world::ExceptionSettings chosen = survey.ChosenExceptionSettings();
  for (const background::PolicyEntry& policy : survey.catalog().policies()) {
    const policy::PolicyInfo& info = *policy.info;
    if (info.type->family != policy::Family::kKyvernoCel || info.ns.empty()) continue;
    for (const std::string& key : info.exceptions) {
      const std::string_view ns = std::string_view(key).substr(0, key.find('/'));
      if (ns != info.ns && chosen.Trusts(ns))
        AddDifference("exceptions-across-namespaces", "PolicyException " + key, policy.Describe(),
                      findings);
    }
  }
}

// Returns whether Kyverno's ConfigMap exempts a Pod in the namespace.
base::Result<bool> KyvernoExempts(const Survey& survey, const std::string& ns) {
  background::PolicyView view = *survey.view;
  view.excluded_namespaces.clear();
  base::Arena arena;
  const background::ApiResource pods{"", "v1", "pods", "Pod", true};
  const Value pod = pods.Typed(
      MapWithoutUnset(arena,
                      {{"metadata", MapWithoutUnset(arena, {{"name", "any"}, {"namespace", ns}})}}),
      arena);
  return background::Evaluator(survey.client, view, background::Evaluator::Use::kReport)
      .IsExempt(background::RequestFor(pods, pod));
}

base::Result<void> CheckNamespaces(const Survey& survey, Findings& findings) {
  for (const std::string ns : {"kube-system", "kube-node-lease"}) {
    PC_ASSIGN(const bool is_exempt, KyvernoExempts(survey, ns));
    if (!is_exempt)
      findings.Attention("namespace-excluded", "Namespace " + ns,
                         "Kyverno enforces policies there, and Portcullis never does");
  }
  PC_ASSIGN(const bool is_exempt, KyvernoExempts(survey, survey.kyverno.ns));
  if (!is_exempt && !survey.OwnValuesList("excludeNamespaces", survey.kyverno.ns))
    findings.Attention("namespace-enforced", "Namespace " + survey.kyverno.ns,
                       "policies apply there, so they could keep Kyverno from starting in a "
                       "rollback; add it to excludeNamespaces in my-values.yaml");
  if (survey.IsOpenShift())
    findings.Attention("namespace-excluded", "OpenShift",
                       "Portcullis enforces no policies in the namespaces of networking, DNS and "
                       "the control plane, unless you set excludeOpenShiftNamespaces to false");
  if (survey.found.portcullis.ns == survey.kyverno.ns)
    findings.Attention("namespace-shared", "Namespace " + survey.kyverno.ns,
                       "Portcullis should have a namespace of its own; pass --namespace");
  return {};
}

void CheckAccounts(const Survey& survey, Findings& findings) {
  Identities identities{
      survey.kyverno.ns, {}, survey.grants.OwnRoleNames(), survey.found.portcullis.ns};
  for (const Value& account : survey.accounts) identities.accounts.push_back(NameOf(account));
  for (const Value& document : survey.documents) {
    // A generated native policy is skipped, because the policy that it was generated from gets the
    // finding.
    if (!doc::Items(MapAt(document, "metadata"), "ownerReferences").empty() &&
        LabelsOf(document).StringAt(background::kManagedByLabel) == "kyverno" &&
        document.StringAt("apiVersion").starts_with("admissionregistration.k8s.io/"))
      continue;
    FindNamedAccounts(document, identities, findings);
  }
  if (!survey.config.is_null()) FindNamedAccounts(survey.config, identities, findings);
}

}  // namespace

base::Result<void> FindSettingDifferences(const Survey& survey, Findings& findings) {
  CheckKyvernoVersion(survey.kyverno, findings);
  CheckFlags(survey, findings);
  CheckIgnoredValues(survey, findings);
  CheckSelectors(survey, findings);
  CheckExceptions(survey, findings);
  CheckExceptionReach(survey, findings);
  CheckAccounts(survey, findings);
  return CheckNamespaces(survey, findings);
}

}  // namespace portcullis::migrate
