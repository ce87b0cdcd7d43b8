#include "migrate/stages.h"

#include <cstddef>
#include <string>
#include <vector>

#include "doc/literals.h"

namespace portcullis::migrate {
namespace {

// Turns a binding of rbac.yaml into an entry of the chart value extraBindings.
Value ExtraBinding(const Value& binding, base::Arena& arena) {
  std::vector<std::string_view> accounts;
  for (const Value& subject : doc::Items(binding, "subjects"))
    accounts.push_back(subject.StringAt("name"));
  const std::string_view name = MetadataField(binding, "name");
  return MapWithoutUnset(
      arena, {{"name", name.substr(name.find(':') + 1)},
              {"namespace", MetadataField(binding, "namespace")},
              {"roleRef", doc::WithoutEntry(arena, MapAt(binding, "roleRef"), "apiGroup")},
              {"accounts", doc::MakeStringList(arena, accounts)}});
}

}  // namespace

std::string_view FileOf(Stage stage) {
  constexpr std::string_view kFiles[] = {"stage-1-observe.yaml", "stage-2-enforce.yaml",
                                         "stage-3-controllers.yaml", "stage-4-without-kyverno.yaml",
                                         "stage-5-without-prediction.yaml"};
  return kFiles[static_cast<std::size_t>(stage)];
}

Value StageValues(const ChartValues& values, Stage stage, base::Arena& arena) {
  doc::MapBuilder out(values.values);
  doc::MapBuilder controllers(stage == Stage::kObserve ? Value::EmptyMap()
                                                       : MapAt(values.controllers, "controllers"));
  // The first stage must not pause the controllers. Even when guard.yaml refuses that stage, a
  // GitOps tool may still apply its Lease, which holds the pause.
  controllers.Set("paused", Value::Bool(stage == Stage::kEnforce));
  if (stage >= (values.needs_prediction ? Stage::kWithoutPrediction : Stage::kWithoutKyverno))
    out.Set("predictKyverno", Value::Bool(false));
  if (stage >= Stage::kWithoutKyverno) {
    controllers.Remove("updateRequestsFrom");
    out.Set("kyvernoSettings", values.settings);
  }
  doc::ListBuilder bindings;
  for (const Value& binding : values.bindings) bindings.Add(ExtraBinding(binding, arena));
  out.Set("extraBindings", bindings.Build(arena));
  out.Set("observe", Value::Bool(stage == Stage::kObserve));
  out.Set("controllers", controllers.Build(arena));
  return out.Build(arena);
}

bool HasStage(const Portcullis& installed, Stage stage) {
  if (!installed.webhook) return false;
  const Program server = installed.webhook->program();
  if (server.Switch("observe", false)) return stage == Stage::kObserve;
  if (server.Switch("pause-controllers", false)) return stage == Stage::kEnforce;
  if (server.Flag("kyverno-config") != installed.ns + "/portcullis-settings")
    return stage == Stage::kControllers;
  // The prediction may end before the last stage.
  return stage == Stage::kWithoutKyverno ||
         (stage == Stage::kWithoutPrediction && !server.Switch("predict-kyverno", true));
}

}  // namespace portcullis::migrate
