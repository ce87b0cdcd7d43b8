#include "migrate/scripts.h"

#include <algorithm>
#include <map>

#include "base/join.h"
#include "base/shell_word.h"
#include "migrate/stages.h"
#include "yaml/yaml.h"

namespace portcullis::migrate {
namespace {

// Maps each line of a script that assigns an empty value to the line that replaces it.
using Assignments = std::map<std::string, std::string, std::less<>>;

Assignments ScriptVariables(const Survey& survey, const Leftovers& leftovers,
                            const ScriptOptions& options) {
  const Kyverno& kyverno = survey.kyverno;
  Assignments out;
  const auto set = [&out](const std::string& name, std::string_view value) {
    out[name + "=''\n"] = name + "=" + base::ShellWord(value) + "\n";
  };
  const auto set_list = [&out](const std::string& name, const auto& values) {
    out[name + "=()\n"] = name + "=(" + base::Join(values, "\n  ", base::ShellWord) + ")\n";
  };
  std::vector<std::string> deployments;
  std::vector<std::string> admission;
  std::vector<std::string> others;
  for (const Component component : kComponents) {
    const std::optional<Deployment>& deployment = kyverno[component];
    if (deployment) deployments.push_back("deployment/" + deployment->name());
    if (!kyverno.Uses(component)) continue;
    (component == Component::kAdmission ? admission : others)
        .push_back(deployment->name() + "=" + std::to_string(deployment->UsualReplicas()));
  }
  set("cluster", survey.cluster_id);
  set("kubeconfig", options.kubeconfig);
  set("context", options.context);
  set("chart", options.chart);
  set("namespace", survey.found.portcullis.ns);
  set("kyverno_namespace", kyverno.ns);
  set_list("kyverno_deployments", deployments);
  set_list("kyverno_admission", admission);
  set_list("kyverno_controllers", others);
  set("kyverno_container", kyverno.admission().program().container().StringAt("name"));
  set("release", kyverno.Release());
  set("release_namespace",
      AnnotationOf(kyverno.admission().object, "meta.helm.sh/release-namespace"));
  set("synchronizer", kyverno.admission().Synchronizer());
  set("policy_kinds", base::Join(leftovers.policy_kinds, ","));
  set_list("protected", leftovers.kept);
  set_list("leftovers", leftovers.objects);
  set_list("work_items", leftovers.work_items);
  return out;
}

// Fills in the variables in one pass, so that a value is never taken for a line of the script.
std::string WithVariables(std::string_view script, const Assignments& variables) {
  std::string out;
  while (!script.empty()) {
    const std::string_view line = script.substr(0, std::min(script.find('\n'), script.size()) + 1);
    const auto found = variables.find(line);
    out += found == variables.end() ? line : std::string_view(found->second);
    script.remove_prefix(line.size());
  }
  return out;
}

}  // namespace

std::vector<std::string> OptionalPlanFiles() {
  std::vector<std::string> out = {"rbac.yaml", std::string(kSleepingFile)};
  for (const Stage stage : kStages) out.emplace_back(FileOf(stage));
  return out;
}

std::vector<PlanFile> PlanFiles(const Survey& survey, const ChartValues& values,
                                const Leftovers& leftovers, const ScriptOptions& options) {
  const auto yaml_of = [](const Value& value) { return yaml::ToString(value); };
  const std::string notice =
      "# `portcullis migrate plan` overwrites this file. Put your own values into "
      "my-values.yaml.\n# A list there replaces the one here, so repeat its entries.\n";
  base::Arena arena;
  std::vector<PlanFile> out = {
      {"values.yaml", notice + yaml_of(values.values)},
      {"controllers.yaml", notice + yaml_of(values.controllers)},
      {"settings.yaml", yaml_of(MapWithoutUnset(arena, {{"kyvernoSettings", values.settings}}))}};
  // Portcullis would start running the *sleeping* policies, which are the classic policies that
  // Kyverno does not run. In a migration through Git, the user commits a stage's values file, and
  // no script can block that commit. So the plan has only the file of the observe stage until the
  // user has accepted every sleeping policy.
  const bool may_enforce = survey.sleeping.Unaccepted().empty();
  for (const Stage stage : kStages) {
    if (may_enforce || stage == Stage::kObserve)
      out.push_back({std::string(FileOf(stage)), yaml_of(StageValues(values, stage, arena))});
  }
  if (!survey.sleeping.all().empty())
    out.push_back(
        {std::string(kSleepingFile),
         base::Join(survey.sleeping.all(), "", [](const auto& one) { return one.first + "\n"; })});
  const Assignments variables = ScriptVariables(survey, leftovers, options);
  for (const PlanFile& file : ScriptTemplates())
    out.push_back({file.name, WithVariables(file.text, variables)});
  if (!values.bindings.empty())
    out.push_back({"rbac.yaml", base::Join(values.bindings, "---\n", yaml_of)});
  return out;
}

}  // namespace portcullis::migrate
