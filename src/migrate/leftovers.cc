#include "migrate/leftovers.h"

#include <algorithm>
#include <utility>

#include "analysis/analysis.h"
#include "model/field_names.h"

namespace portcullis::migrate {
namespace {

// The kinds of Kyverno's chart, apart from Deployments and those that hold users' data.
constexpr std::pair<std::string_view, std::string_view> kChartResources[] = {
    {"", "services"},
    {"", "serviceaccounts"},
    {"autoscaling", "horizontalpodautoscalers"},
    {"batch", "jobs"},
    {"cert-manager.io", "certificates"},
    {"cert-manager.io", "issuers"},
    {"flowcontrol.apiserver.k8s.io", "flowschemas"},
    {"flowcontrol.apiserver.k8s.io", "prioritylevelconfigurations"},
    {"monitoring.coreos.com", "prometheusrules"},
    {"monitoring.coreos.com", "servicemonitors"},
    {"networking.k8s.io", "networkpolicies"},
    {"policy", "poddisruptionbudgets"},
    {kRbacGroup, "clusterrolebindings"},
    {kRbacGroup, "clusterroles"},
    {kRbacGroup, "rolebindings"},
    {kRbacGroup, "roles"},
};

base::Result<void> FindChartObjects(const Survey& survey, Leftovers& out, Findings& findings) {
  const Kyverno& kyverno = survey.kyverno;
  const std::string selector = kyverno.Selector();
  for (const auto& [group, plural] : kChartResources) {
    const background::ResourcePtr resource = survey.client.resources()->Find(group, {}, plural);
    if (resource == nullptr) continue;
    const bool is_anywhere = !resource->namespaced || group == "monitoring.coreos.com";
    PC_TRY(survey.client.List(
        *resource,
        {.ns = is_anywhere ? std::string_view() : kyverno.ns, .label_selector = selector},
        [&](const Value& object) {
          if (!kyverno.Owns(object)) return true;
          const std::string entry =
              LeftoverEntry(MetadataField(object, "namespace"), resource->name(), NameOf(object));
          if (resource->kind == "ClusterRole" && survey.grants.IsStillBound(NameOf(object))) {
            out.kept.insert(entry);
            findings.Note("kept", "RBAC", "the uninstall keeps these roles, which you have bound",
                          Describe(object));
          } else if (!survey.grants.HasUserRoles() &&
                     LabelsOf(object).StringAt("rbac.authorization.k8s.io/aggregate-to-view") ==
                         "true") {
            // The chart value userRoles cannot replace it, because that also lets `admin` write.
            out.kept.insert(entry);
            findings.Note("kept", "RBAC",
                          "the uninstall keeps these roles, which let the role view read policies "
                          "and reports",
                          Describe(object));
          } else {
            out.objects.insert(entry);
          }
          return true;
        }));
  }
  return {};
}

// Adds the Secrets and Leases that Kyverno creates at run time, and its ConfigMap for metrics.
void AddRuntimeObjects(const Kyverno& kyverno, std::set<std::string>& out) {
  for (const Component component : kComponents) {
    if (!kyverno[component]) continue;
    const Program program = kyverno[component]->program();
    for (const std::string_view flag : {"caSecretName", "tlsSecretName"}) {
      if (const std::string name = program.Flag(flag); !name.empty())
        out.insert(LeftoverEntry(kyverno.ns, "secrets", name));
    }
    const std::string metrics(program.Variable("METRICS_CONFIG"));
    if (!metrics.empty() && metrics != kyverno.ConfigMapName())
      out.insert(LeftoverEntry(kyverno.ns, "configmaps", metrics));
  }
  for (const std::string name :
       {"kyverno", "kyverno-background-controller", "kyverno-cleanup-controller", "kyverno-health",
        "kyverno-reports-controller", "kyvernopre", "kyvernopre-lock"})
    out.insert(LeftoverEntry(kyverno.ns, "leases.coordination.k8s.io", name));
}

// Marks as kept Kyverno's namespace, and the ConfigMaps and Secrets that came with Kyverno and are
// not already listed for deletion. Users' own objects in that namespace get no protection, so that
// removing them from Git still deletes them.
base::Result<void> FindKeptObjects(const Survey& survey, Leftovers& out) {
  const Kyverno& kyverno = survey.kyverno;
  out.kept.insert(LeftoverEntry({}, "namespaces", kyverno.ns));
  const std::string selector = kyverno.Selector();
  for (const std::string_view plural : {"configmaps", "secrets"}) {
    PC_TRY(ListAll(survey.client, "", plural,
                   {.ns = kyverno.ns, .label_selector = selector, .metadata_only = true},
                   [&](const Value& object) {
                     const std::string entry = LeftoverEntry(kyverno.ns, plural, NameOf(object));
                     if (kyverno.Owns(object) && !out.objects.contains(entry))
                       out.kept.insert(entry);
                   }));
  }
  return {};
}

void NoteKeptObjects(const Survey& survey, Findings& findings) {
  const std::string& ns = survey.kyverno.ns;
  const auto keep = [&](std::string object) {
    findings.Note("kept", "Namespace " + ns,
                  "the uninstall keeps it. Do not delete it while Portcullis uses these objects",
                  std::move(object));
  };
  const auto keep_named = [&](std::string kind, std::string_view name) {
    keep(kind.append(" ").append(ns).append("/").append(name));
  };
  const auto keep_secret = [&](const std::string& name) {
    if (!name.contains("/") || name.starts_with(ns + "/"))
      keep_named("Secret", name.substr(name.find('/') + 1));
  };
  if (!survey.config.is_null()) keep(Describe(survey.config));
  for (const std::string& name :
       CommaItems(survey.kyverno.admission().program().Flag("imagePullSecrets")))
    keep_secret(name);
  for (const Value& document : survey.documents) {
    const std::string_view own = MetadataField(document, "namespace");
    if (own == ns) keep(Describe(document));
    if (!own.empty()) continue;
    for (const analysis::Rule& rule : analysis::RulesOf(document)) {
      std::ranges::for_each(rule.outside.secrets, keep_secret);
      if ((rule.calls.contains("resource.get") || rule.calls.contains("resource.list")) &&
          rule.constants.contains(ns))
        keep("the objects that " + Describe(document) + " reads");
    }
    ForEachMember(MapAt(document, "spec"), [&](std::string_view key, const Value& value) {
      if (const Value clone = MapAt(value, "clone"); clone.StringAt("namespace") == ns)
        keep_named(std::string(value.StringAt("kind")), clone.StringAt("name"));
      if (key == "configMap" && value.StringAt("namespace") == ns)
        keep_named("ConfigMap", value.StringAt("name"));
      if (key == model::field::kCloneList && value.StringAt("namespace") == ns)
        keep("the objects that " + Describe(document) + " reads");
    });
  }
}

}  // namespace

std::string LeftoverEntry(std::string_view ns, std::string_view resource, std::string_view name) {
  return std::string(ns).append("/").append(resource).append("/").append(name);
}

base::Result<Leftovers> FindLeftovers(const Survey& survey, Findings& findings) {
  Leftovers out;
  PC_TRY(FindChartObjects(survey, out, findings));
  AddRuntimeObjects(survey.kyverno, out.objects);
  PC_TRY(FindKeptObjects(survey, out));
  NoteKeptObjects(survey, findings);
  std::set<std::string> seen;
  for (const background::ResourcePtr& resource : survey.client.resources()->all()) {
    const std::string& group = resource->group;
    if (!seen.insert(resource->name()).second) continue;
    if (group == "reports.kyverno.io" || resource->name() == "updaterequests.kyverno.io") {
      out.work_items.push_back(resource->name());
    } else if (group == "kyverno.io" || group == "policies.kyverno.io") {
      out.policy_kinds.push_back(resource->name());
    }
  }
  return out;
}

}  // namespace portcullis::migrate
