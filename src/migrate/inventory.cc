#include "migrate/inventory.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "go/url.h"
#include "json/json.h"

namespace portcullis::migrate {
namespace {

// The known keys of Kyverno's ConfigMap. Portcullis reads all but the last three, which only limit
// Kyverno's queue of UpdateRequests.
constexpr std::string_view kKnownKeys =
    "defaultRegistry, enableDefaultRegistryMutation, excludeClusterRoles, excludeGroups,"
    "excludeRoles, excludeUsernames, generateSuccessEvents, matchConditions, maxContextSize,"
    "resourceFilters, successEventActions, webhookAnnotations, webhookLabels, webhooks,"
    "enableUpdateRequestCleanup, updateRequestCleanupTTL, updateRequestThreshold";

// Returns whether a key of Kyverno's ConfigMap for metrics asks for no more than the defaults of
// Kyverno's chart.
bool IsUsualForMetrics(std::string_view key, std::string_view text) {
  if (key == "metricsRefreshInterval" || text.empty()) return true;
  if (key == "bucketBoundaries")
    return CommaItems(text) ==
           CommaItems("0.005,0.01,0.025,0.05,0.1,0.25,0.5,1,2.5,5,10,15,20,25,30");
  base::Arena arena;
  const base::Result<Value> value = json::Parse(text, arena);
  if (!value.ok() || !value->is_map()) return false;
  if (key == "namespaces")
    return doc::Items(*value, "include").empty() && doc::Items(*value, "exclude").empty();
  return key == "metricsExposure" &&
         std::ranges::all_of(value->as_map(), [](const doc::MapEntry& metric) {
           const std::vector<std::string> off = StringsAt(metric.value, "disabledLabelDimensions");
           return std::ranges::count(off, "resource_namespace") != 0 && metric.value.size() == 1;
         });
}

// The resources whose objects need no finding, so that AccountForObjects does not list them.
constexpr std::string_view kAccountedResources =
    // These resources only serve to run Kyverno, and the chart of Portcullis has its own.
    "certificaterequests.cert-manager.io, certificates.cert-manager.io, endpoints,"
    "endpointslices.discovery.k8s.io, horizontalpodautoscalers.autoscaling,"
    "issuers.cert-manager.io, jobs.batch, leases.coordination.k8s.io,"
    "mutatingwebhookconfigurations.admissionregistration.k8s.io, poddisruptionbudgets.policy, pods,"
    "replicasets.apps, serviceaccounts, services,"
    "validatingwebhookconfigurations.admissionregistration.k8s.io,"
    // The migration protects these resources, or carries them over.
    "customresourcedefinitions.apiextensions.k8s.io, namespaces,"
    "podmonitors.monitoring.coreos.com, prometheusrules.monitoring.coreos.com,"
    "servicemonitors.monitoring.coreos.com,"
    // No chart creates Events.
    "events";
constexpr std::string_view kAccountedGroups =
    "rbac.authorization.k8s.io, events.k8s.io, openreports.io, reports.kyverno.io, wgpolicyk8s.io";

// Returns Kyverno's Deployments, and the ConfigMaps and Secrets that they name, in the form of
// LeftoverEntry.
std::set<std::string> ObjectsInUse(const Kyverno& kyverno) {
  std::set<std::string> out = {LeftoverEntry(kyverno.ns, "configmaps", kyverno.ConfigMapName())};
  for (const Component component : kComponents) {
    if (!kyverno[component]) continue;
    const Program program = kyverno[component]->program();
    out.insert(LeftoverEntry(kyverno.ns, "deployments.apps", kyverno[component]->name()));
    out.insert(LeftoverEntry(kyverno.ns, "configmaps", program.Variable("METRICS_CONFIG")));
    for (const auto& [flag, value] : program.Flags()) {
      if (!flag.ends_with("SecretName") && flag != "imagePullSecrets") continue;
      for (const std::string& name : CommaItems(value))
        out.insert(LeftoverEntry(kyverno.ns, "secrets", name));
    }
  }
  return out;
}

std::string_view AdviceFor(std::string_view kind) {
  if (kind == "NetworkPolicy") return " The chart has its own; see networkPolicy.ingressFrom";
  if (kind == "FlowSchema") return " The chart has its own; see flowSchema.enabled";
  return "";
}

}  // namespace

base::Result<void> AccountForKeys(const Survey& survey, Findings& findings) {
  for (const auto& [key, value] : MapAt(survey.config, "data").as_map()) {
    if (!IsAmong(kKnownKeys, key.as_string()))
      findings.Attention("setting", std::string(key.as_string()),
                         "Portcullis does not read this key of Kyverno's ConfigMap");
  }
  const Kyverno& kyverno = survey.kyverno;
  const std::string name(kyverno.admission().program().Variable("METRICS_CONFIG"));
  if (name.empty() || name == kyverno.ConfigMapName()) return {};
  base::Arena arena;
  PC_ASSIGN(const Value metrics,
            survey.client.Get(
                "/api/v1/namespaces/" + kyverno.ns + "/configmaps/" + go::PathEscape(name), arena));
  for (const auto& [key, value] : MapAt(metrics, "data").as_map()) {
    if (value.is_string() && !IsUsualForMetrics(key.as_string(), value.as_string()))
      findings.Attention("setting", std::string(key.as_string()),
                         "Portcullis does not read this key. Its metrics cover all namespaces, and "
                         "have the labels and buckets that Kyverno's chart has by default",
                         Describe(metrics));
  }
  return {};
}

void AccountForObjects(const Survey& survey, const Leftovers& leftovers, Findings& findings) {
  const Kyverno& kyverno = survey.kyverno;
  const std::set<std::string> in_use = ObjectsInUse(kyverno);
  // Subcharts have other labels than Kyverno's, but Helm marks them with the same release.
  const auto is_in_release = [&kyverno](const Value& object) {
    const auto agrees = [&](std::string_view name) {
      return AnnotationOf(object, name) == AnnotationOf(kyverno.admission().object, name);
    };
    return !kyverno.Release().empty() && agrees("meta.helm.sh/release-name") &&
           agrees("meta.helm.sh/release-namespace");
  };
  std::vector<std::string> selectors = {kyverno.Selector()};
  if (!kyverno.Release().empty()) selectors.emplace_back("app.kubernetes.io/managed-by=Helm");
  std::set<std::string> seen;
  const auto resources = survey.client.resources();
  for (const background::ResourcePtr& resource : resources->all()) {
    const std::string name = resource->name();
    if (!resource->is_stored || IsAmong(kAccountedGroups, resource->group) ||
        IsAmong(kAccountedResources, name) || !seen.insert(name).second)
      continue;
    const auto account = [&](const Value& listed) {
      const std::string_view ns = MetadataField(listed, "namespace");
      const std::string entry = LeftoverEntry(ns, name, NameOf(listed));
      if ((!kyverno.Owns(listed) && !is_in_release(listed)) || in_use.contains(entry) ||
          !doc::Items(MapAt(listed, "metadata"), "ownerReferences").empty() ||
          !seen.insert(entry).second)
        return true;
      std::string message = "these came with Kyverno, and are not carried over. ";
      message += leftovers.objects.contains(entry)
                     ? "The uninstall deletes them."
                     : "The uninstall leaves them, but removing Kyverno from Git can delete them.";
      message += AdviceFor(resource->kind);
      if (message.ends_with('.')) message.pop_back();
      findings.Attention(
          "not-carried-over", resource->kind, std::move(message),
          resource->kind + " " + (ns.empty() ? "" : std::string(ns) + "/") + NameOf(listed));
      return true;
    };
    for (const std::string& selector : selectors) {
      const base::Result<void> listed = survey.client.List(
          *resource, {.label_selector = selector, .metadata_only = true}, account);
      if (!listed.ok())
        findings.Attention("not-carried-over", "Resources",
                           "these cannot be listed, so Kyverno may have objects among them", name);
    }
  }
}

}  // namespace portcullis::migrate
