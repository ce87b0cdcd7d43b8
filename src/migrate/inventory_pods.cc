// Reports the settings of Kyverno's Pods, such as annotations and sidecar containers, that a
// migration to Portcullis does not carry over. It implements a part of inventory.h.

#include <algorithm>
#include <initializer_list>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/join.h"
#include "migrate/inventory.h"

namespace portcullis::migrate {
namespace {

// Returns whether a chart or a tool has set this label or annotation, or values.cc carries it over.
bool IsAccountedPodKey(std::string_view key) {
  constexpr std::string_view kStarts[] = {"app.kubernetes.io/", "azure.workload.identity/use",
                                          "checksum/", "helm.sh/", "kubectl.kubernetes.io/"};
  return std::ranges::any_of(kStarts,
                             [key](std::string_view start) { return key.starts_with(start); });
}

// Adds to `out` the Pod settings of the Deployment that my-values.yaml (`own`) lacks. It leaves out
// their values, because an annotation may hold a token.
void AddPodSettings(const Deployment& deployment, const Value& own, std::set<std::string>& out) {
  const Value metadata = MapAt(deployment.object, {"spec", "template", "metadata"});
  const auto add_keys = [&](const std::string& noun, std::string_view chart_value) {
    for (const auto& [key, value] : MapAt(metadata, noun + "s").as_map()) {
      const std::string_view name = key.as_string();
      if (!IsAccountedPodKey(name) && MapAt(own, chart_value).Find(name) == nullptr)
        out.insert(std::string("the ").append(noun).append(" ").append(name));
    }
  };
  add_keys("annotation", "podAnnotations");
  add_keys("label", "podLabels");
  const Value pod = deployment.pod();
  if (FieldAt(own, "imagePullSecrets").is_null()) {
    for (const Value& secret : doc::Items(pod, "imagePullSecrets"))
      out.insert(std::string("the pull secret ").append(secret.StringAt("name")));
  }
  for (const std::string_view field : {"dnsConfig", "hostAliases", "priorityClassName",
                                       "runtimeClassName", "topologySpreadConstraints"}) {
    const bool is_our_default = pod.StringAt(field) == "system-cluster-critical";
    if (!FieldAt(pod, field).is_null() && FieldAt(own, field).is_null() && !is_our_default)
      out.emplace(field);
  }
}

void AddExtraContainers(const Deployment& deployment, std::set<std::string>& out) {
  const std::string_view engine = deployment.program().container().StringAt("name");
  for (const std::string_view list : {"initContainers", "containers"}) {
    for (const Value& container : doc::Items(deployment.pod(), list)) {
      const std::string_view name = container.StringAt("name");
      if (name != engine && name != "kyverno-pre")
        out.insert(std::string("the container ").append(name));
    }
  }
}

}  // namespace

void AccountForPodSettings(const Survey& survey, Findings& findings) {
  std::set<std::string> settings;
  std::set<std::string> containers;
  for (const Component component : kComponents) {
    if (!survey.kyverno.Uses(component)) continue;
    AddPodSettings(*survey.kyverno[component], survey.own_values, settings);
    AddExtraContainers(*survey.kyverno[component], containers);
  }
  // Extra containers alone give only a note, because the chart has no value with which the user
  // could add them.
  const bool has_choice = !settings.empty();
  settings.merge(containers);
  if (settings.empty()) return;
  std::string message = "these are not carried over: " + base::Join(settings);
  if (has_choice)
    message +=
        ". Put those that Portcullis needs into my-values.yaml, for example as podAnnotations, "
        "podLabels or imagePullSecrets. A pull secret must also exist in the namespace " +
        survey.found.portcullis.ns;
  findings.Add({has_choice ? Level::kAttention : Level::kNote, "pod-settings",
                "Settings of Kyverno's Pods", std::move(message)});
}

}  // namespace portcullis::migrate
