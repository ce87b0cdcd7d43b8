// `migrate status` shows which work Kyverno and Portcullis each do, and whether a migration step is
// safe (docs/reference/migrate.md).

#include <unistd.h>
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "background/triggers/journal/backlog.h"
#include "base/join.h"
#include "cli/commands/commands.h"
#include "cli/commands/migration_site.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "go/time.h"
#include "go/url.h"
#include "migrate/controller_changes.h"
#include "migrate/flux_dependents.h"
#include "migrate/leftovers.h"
#include "migrate/outdated_crds.h"
#include "migrate/own_values.h"
#include "migrate/prediction_end.h"
#include "migrate/protection.h"
#include "migrate/sleeping_policies.h"
#include "migrate/stages.h"
#include "migrate/status.h"
#include "migrate/values.h"
#include "policy/kyverno/crds/outdated.h"
#include "report/output.h"

namespace portcullis::cli {
namespace {

// What `migrate status` has found out. `obstacles` holds the reasons why `step` is not safe yet.
struct MigrationVerdict {
  migrate::Installation found;
  migrate::Status status;
  migrate::Step step = migrate::Step::kNone;
  std::vector<std::string> obstacles;
  // True if policies that the user has yet to accept are among the obstacles.
  bool has_unaccepted_policies = false;
  // The first is true if the server predicts what Kyverno would do. The second is found only for
  // `--before uninstall` in JSON or YAML, and is true if it is proven that no rule needs that.
  bool predicts = false;
  bool is_prediction_unused = false;
  bool lists_effects = false;
  std::vector<migrate::Effect> effects;
  // `held_objects` and `outdated_crds` are filled only without --before.
  // The number of generated objects that are on hold, which the controllers leave for the user to
  // decide on, or nullopt if there are no controllers.
  std::optional<base::Result<std::int64_t>> held_objects;
  std::vector<std::string> outdated_crds;
};

// Returns the objects that the plan protects from deletion. Without a plan, only Kyverno's
// namespace can be known.
std::vector<std::string> KeptObjects(const Args& args, const doc::Value& plan) {
  std::vector<std::string> out = doc::StringsAt(plan, "protected");
  const std::string_view ns =
      doc::MapAt(plan, "kyverno").StringAt("namespace", args.migrate.kyverno_namespace);
  if (!ns.empty()) out.push_back(migrate::LeftoverEntry({}, "namespaces", ns));
  return out;
}

// Returns true if the uninstall step would replace Kyverno's ConfigMap with an outdated copy from
// the plan.
base::Result<bool> HasOutdatedSettings(const Args& args, MigrationSite& site,
                                       const migrate::Installation& found, base::Arena& arena) {
  PC_ASSIGN(const doc::Value planned,
            migrate::ReadPlanFile(args.migrate.directory, "settings.yaml", arena));
  if (planned.is_null() || !found.portcullis.webhook ||
      !found.kyverno[migrate::Component::kAdmission] ||
      found.portcullis.webhook->program().Flag("kyverno-config") ==
          found.portcullis.ns + "/portcullis-settings")
    return false;
  PC_ASSIGN(const doc::Value config,
            site.cluster().client().Get("/api/v1/namespaces/" + found.kyverno.ns + "/configmaps/" +
                                            go::PathEscape(found.kyverno.ConfigMapName()),
                                        arena));
  // If the ConfigMap no longer exists, only the plan's copy is left, so the copy does not count as
  // outdated.
  return !config.is_null() && !doc::DataEqual(migrate::SettingsOf(config, arena),
                                              doc::MapAt(planned, "kyvernoSettings"));
}

// Marks the step as unsafe until `stage` is deployed and Portcullis is ready. A stage that the user
// has committed does not show in the cluster until the GitOps tool has fetched it.
void RequireStage(migrate::Stage stage, MigrationVerdict& verdict) {
  if (!migrate::HasStage(verdict.found.portcullis, stage)) {
    verdict.obstacles = {std::string(migrate::FileOf(stage)) + " is not deployed"};
  } else if (verdict.obstacles.empty()) {
    verdict.obstacles = verdict.status.portcullis_is_ready;
  }
}

base::Result<MigrationVerdict> JudgeMigration(const Args& args, MigrationSite& site,
                                              base::Arena& arena) {
  MigrationVerdict out;
  PC_ASSIGN(out.found, site.ReadInstallation(arena));
  PC_ASSIGN(out.status, migrate::ReadStatus(site.cluster().client(), out.found,
                                            args.migrate.kyverno_namespace));
  const auto* named = std::ranges::find(migrate::kStepNames, args.migrate.step);
  out.step = named == migrate::kStepNames.end()
                 ? out.status.Next()
                 : static_cast<migrate::Step>(named - migrate::kStepNames.begin());
  out.obstacles = out.status.Obstacles(out.step);
  if (const auto& webhook = out.found.portcullis.webhook) {
    const migrate::Program server = webhook->program();
    out.predicts = server.Switch("predict-kyverno", server.Switch("kyverno-compat", false));
  }
  if (out.step == migrate::Step::kStopPredicting && !args.migrate.step.empty() &&
      out.obstacles.empty()) {
    out.lists_effects = out.predicts;
    // Check that the controllers are running, because only then have they found and stored all the
    // generated objects that are on hold.
    if (out.status.has_controllers) out.obstacles = out.status.Obstacles(migrate::Step::kUninstall);
  }
  if (!args.migrate.stage.empty())
    RequireStage(static_cast<migrate::Stage>(args.migrate.stage.front() - '1'), out);
  if (out.step == migrate::Step::kUninstall) {
    PC_ASSIGN(const bool is_outdated, HasOutdatedSettings(args, site, out.found, arena));
    if (is_outdated)
      out.obstacles.emplace_back(
          "Kyverno's ConfigMap differs from settings.yaml of the plan; run migrate plan again");
    if (const auto& webhook = out.found.portcullis.webhook) {
      PC_ASSIGN(const std::vector<std::string> undeployed,
                migrate::UndeployedValues(site.cluster().client(), webhook->object));
      out.obstacles.insert(out.obstacles.end(), undeployed.begin(), undeployed.end());
    }
  }
  if (out.step != migrate::Step::kRemoveFromGit && out.step != migrate::Step::kFinish) return out;
  PC_ASSIGN(const doc::Value plan,
            migrate::ReadPlanFile(args.migrate.directory, "plan.json", arena));
  const bool is_last = out.step == migrate::Step::kFinish;
  background::ClusterClient& client = site.cluster().client();
  PC_ASSIGN(const std::vector<std::string> dangers,
            is_last ? migrate::FinishObstacles(client, doc::MapAt(plan, "kyverno"))
                    : migrate::RemovalObstacles(client, KeptObjects(args, plan)));
  out.obstacles.insert(out.obstacles.end(), dangers.begin(), dangers.end());
  PC_ASSIGN(const std::vector<std::string> dependents,
            migrate::FluxDependentObstacles(client, doc::MapAt(plan, {"kyverno", "flux"})));
  out.obstacles.insert(out.obstacles.end(), dependents.begin(), dependents.end());
  // Plans written by earlier releases have no keep-policies.yaml, so require it only if the plan
  // lists it.
  if (!is_last && !out.status.keeps_policies &&
      std::ranges::count(doc::StringsAt(plan, "files"), "keep-policies.yaml") != 0)
    out.obstacles.emplace_back("policies could be pruned; apply keep-policies.yaml of the plan");
  return out;
}

base::Result<std::int64_t> CountHeldObjects(background::ClusterClient& client,
                                            const std::string& ns) {
  PC_ASSIGN(const background::Backlog backlog, background::Backlog::Read(client, ns, "portcullis"));
  return static_cast<std::int64_t>(
      backlog.totals()[static_cast<std::size_t>(background::BacklogState::kHeld)]);
}

// Adds the obstacles and notices that only the user can resolve. It runs after --wait, which must
// not wait for them.
base::Result<void> AddOpenDecisions(const Args& args, background::ClusterClient& client,
                                    MigrationVerdict& verdict) {
  PC_ASSIGN(
      const std::vector<std::string> sleeping,
      migrate::SleepingObstacles(client, verdict.found, verdict.step, args.migrate.directory));
  verdict.obstacles.insert(verdict.obstacles.end(), sleeping.begin(), sleeping.end());
  verdict.has_unaccepted_policies = !sleeping.empty();
  if (!args.migrate.step.empty()) return {};
  // The controllers store their backlog in Secrets. A user who may not read Secrets still gets the
  // rest of the status.
  if (verdict.status.has_controllers)
    verdict.held_objects = CountHeldObjects(client, verdict.found.portcullis.ns);
  if (verdict.status.Phase() == "done") {
    PC_ASSIGN(verdict.outdated_crds, migrate::OutdatedCrds(client));
  }
  return {};
}

std::string HeldObjectsText(const base::Result<std::int64_t>& count) {
  if (!count.ok()) return "unknown: " + count.error().message;
  if (*count == 0) return {};
  return std::to_string(*count) + (*count == 1 ? " generated object" : " generated objects") +
         "; portcullis triggers list shows how to end each hold";
}

doc::Value EffectsDocument(const std::vector<migrate::Effect>& effects, base::Arena& arena) {
  doc::ListBuilder out;
  for (const migrate::Effect& one : effects)
    out.Add(doc::MapWithoutUnset(arena, {{"type", one.type},
                                         {"subject", one.subject},
                                         {"message", one.message},
                                         {"advice", one.advice}}));
  return out.Build(arena);
}

void PrintEffects(const std::vector<migrate::Effect>& effects) {
  for (const auto& [type, title] :
       {std::pair("held", "Held objects"), std::pair("change", "Other objects that will change"),
        std::pair("rule", "Rules that will behave differently"),
        std::pair("unknown", "Not checked")}) {
    const bool has_any =
        std::ranges::count(effects, std::string_view(type), &migrate::Effect::type) != 0;
    std::printf("\n%s%s\n", title, has_any ? "" : ": none");
    for (const migrate::Effect& one : effects) {
      if (one.type == type)
        report::PrintText("  " + report::PrintableLine(one.subject + ": " + one.message) +
                              "\n    " + report::PrintableLine(one.advice) + "\n",
                          stdout);
    }
  }
}

void PrintMigrationStatus(const Args& args, const MigrationVerdict& verdict) {
  const migrate::Status& status = verdict.status;
  const std::string step(migrate::kStepNames[static_cast<std::size_t>(verdict.step)]);
  const std::string script(migrate::ScriptOf(verdict.step));
  const std::optional<migrate::Deployment>& own = verdict.found.portcullis.webhook;
  const std::string_view synchronizer = own ? own->Synchronizer() : std::string_view();
  const auto& held = verdict.held_objects;
  if (args.format != "text") {
    base::Arena arena;
    const doc::Value next =
        doc::MapWithoutUnset(arena, {{"step", step},
                                     {"script", script},
                                     {"inGit", migrate::CommitOf(verdict.step)},
                                     {"safe", doc::Value::Bool(verdict.obstacles.empty())},
                                     {"reasons", doc::MakeStringList(arena, verdict.obstacles)}});
    const auto pending = static_cast<std::int64_t>(status.pending_requests);
    return PrintMachineDocument(
        args,
        doc::MapWithoutUnset(
            arena, {{"schema", "portcullis/migration-status/v1"},
                    {"phase", status.Phase()},
                    {"enforcing", doc::MakeStringList(arena, status.Enforcing())},
                    {"controllers", doc::MakeStringList(arena, status.RunningControllers())},
                    {"pendingUpdateRequests", doc::Value::Int(pending)},
                    {"heldObjects", held && held->ok() ? doc::Value::Int(**held) : doc::Value()},
                    {"outdatedCRDs", migrate::TextListOrNull(arena, verdict.outdated_crds)},
                    {"kyvernoProtectsLabels",
                     status.kyverno_protects_labels ? doc::Value::Bool(true) : doc::Value()},
                    {"hasUnacceptedPolicies",
                     verdict.has_unaccepted_policies ? doc::Value::Bool(true) : doc::Value()},
                    {"predictionIsUnused",
                     verdict.is_prediction_unused ? doc::Value::Bool(true) : doc::Value()},
                    {"synchronizer", synchronizer},
                    {"next", next},
                    {"effects", verdict.lists_effects ? EffectsDocument(verdict.effects, arena)
                                                      : doc::Value()},
                    {"problems", doc::MakeStringList(arena, status.Problems())}}));
  }
  const auto line = [](const char* label, const std::string& text) {
    std::printf("%-13s%s\n", label, text.empty() ? "none" : report::PrintableLine(text).c_str());
  };
  line("Phase:", std::string(status.Phase()));
  line("Enforcing:", base::Join(status.Enforcing()));
  line("Controllers:", base::Join(status.RunningControllers()));
  if (held) line("Held:", HeldObjectsText(*held));
  for (const std::string& crd : verdict.outdated_crds) line("Old CRD:", crd);
  if (!verdict.outdated_crds.empty()) line("", std::string(policy::kyverno::kUpdateCrdsAdvice));
  for (const std::string& problem : status.Problems()) line("Problem:", problem);
  const std::string means = synchronizer.empty() ? script : migrate::CommitOf(verdict.step);
  line(args.migrate.step.empty() ? "Next step:" : "Step:",
       verdict.step == migrate::Step::kNone
           ? ""
           : step + (means.empty() ? "" : " (" + means + ")") +
                 (verdict.obstacles.empty() ? " is safe" : " is not safe"));
  for (const std::string& obstacle : verdict.obstacles) line("", "- " + obstacle);
  if (verdict.lists_effects) PrintEffects(verdict.effects);
}

// Prints the clone sources that Kyverno would not follow after a rollback. Each line has the
// namespace or `-`, and then RESOURCE/NAME as kubectl accepts it.
int ListUnlabeledSources(MigrationSite& site, const migrate::Installation& found,
                         DiagnosticSink& sink) {
  if (!found.kyverno[migrate::Component::kAdmission]) return kExitClean;
  const migrate::Survey* survey = site.Survey(found);
  if (survey == nullptr) return kExitInput;
  const auto sources = migrate::UnlabeledSources(*survey);
  if (!sources.ok()) {
    sink.Error(sources.error());
    return kExitInput;
  }
  for (const background::ObjectRef& source : *sources) {
    const background::ApiResource& resource = *source.resource;
    const std::string line = (source.ns.empty() ? "-" : source.ns) + " " + resource.plural +
                             (resource.group.empty() ? "" : "." + resource.group) + "/" +
                             source.name;
    report::PrintLine(line, stdout);
  }
  return kExitClean;
}

}  // namespace

int RunMigrateStatus(const Args& args) {
  DiagnosticSink sink(nullptr, ConsoleOf(args));
  sink.ShowErrorsOnly();
  std::int64_t wait_ns = 0;
  if (!go::ParseGoDuration(args.migrate.wait, wait_ns)) {
    sink.Error({base::ErrorCode::kInvalid, "--wait: expected a duration such as 90s or 5m"});
    return kExitInput;
  }
  base::Arena arena;
  MigrationSite site(args, sink);
  if (!site.Connect()) return kExitInput;
  const auto start = std::chrono::steady_clock::now();
  base::Result<MigrationVerdict> verdict = JudgeMigration(args, site, arena);
  for (std::string last_reason;
       std::chrono::steady_clock::now() - start < std::chrono::nanoseconds(wait_ns);) {
    if (verdict.ok() ? verdict->obstacles.empty() : !background::IsTransient(verdict.error()))
      break;
    const std::string reason =
        verdict.ok() ? base::Join(verdict->obstacles, "; ") : verdict.error().message;
    if (reason != last_reason) report::PrintLine("waiting: " + reason, stderr);
    last_reason = reason;
    std::this_thread::sleep_for(std::chrono::seconds(1));
    arena.Reset();
    verdict = JudgeMigration(args, site, arena);
  }
  if (!verdict.ok()) {
    sink.Error(verdict.error());
    return kExitInput;
  }
  const migrate::Installation& found = verdict->found;
  if (args.migrate.lists_sources) return ListUnlabeledSources(site, found, sink);
  if (verdict->step == migrate::Step::kEnforce && verdict->status.observes &&
      found.kyverno[migrate::Component::kAdmission]) {
    const migrate::Survey* survey = site.Survey(found);
    if (survey == nullptr) return kExitInput;
    const auto unmet = PolicyObstacles(*survey, found.portcullis.webhook->program());
    if (!unmet.ok()) {
      sink.Error(unmet.error());
      return kExitInput;
    }
    verdict->obstacles.insert(verdict->obstacles.end(), unmet->begin(), unmet->end());
  }
  if (verdict->step == migrate::Step::kEnforce && !args.migrate.directory.empty()) {
    const auto replaced = migrate::FindReplacedLists(args.migrate.directory);
    if (!replaced.ok()) {
      sink.Error(replaced.error());
      return kExitInput;
    }
    verdict->obstacles.insert(verdict->obstacles.end(), replaced->begin(), replaced->end());
  }
  if (verdict->step == migrate::Step::kRollBack && found.kyverno[migrate::Component::kAdmission] &&
      found.kyverno.Uses(migrate::Component::kBackground) &&
      found.kyverno[migrate::Component::kBackground]->replicas() == 0) {
    const migrate::Survey* survey = site.Survey(found);
    if (survey == nullptr) return kExitInput;
    const std::vector<std::string> risks = migrate::RollbackObstacles(*survey);
    verdict->obstacles.insert(verdict->obstacles.end(), risks.begin(), risks.end());
  }
  if (const auto added = AddOpenDecisions(args, site.cluster().client(), *verdict); !added.ok()) {
    sink.Error(added.error());
    return kExitInput;
  }
  if (verdict->lists_effects) {
    const background::PolicyView* view = site.LoadInstalled(found.portcullis);
    if (view == nullptr) return kExitInput;
    auto effects =
        migrate::EffectsOfEndingPrediction(site.cluster().client(), found.portcullis, *view);
    if (!effects.ok()) {
      sink.Error(effects.error());
      return kExitInput;
    }
    verdict->effects = std::move(*effects);
  }
  if (args.migrate.step == "uninstall" && args.format != "text" && verdict->predicts &&
      verdict->obstacles.empty()) {
    const background::PolicyView* view = site.LoadInstalled(found.portcullis);
    if (view == nullptr) return kExitInput;
    // A user who may not read the journal cannot prove that, and keeps the last step.
    verdict->is_prediction_unused =
        !migrate::InstallationNeedsPrediction(site.cluster().client(), found.portcullis, *view)
             .value_or(true);
  }
  PrintMigrationStatus(args, *verdict);
  const bool has_problems = args.migrate.step.empty() && !verdict->status.Problems().empty();
  return verdict->obstacles.empty() && !has_problems ? kExitClean : kExitFindings;
}

}  // namespace portcullis::cli
