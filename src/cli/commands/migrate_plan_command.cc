// `migrate plan` reports what would behave differently under Portcullis, and writes the files that
// carry out the migration (docs/reference/migrate.md).

#include <unistd.h>
#include <algorithm>
#include <cstddef>
#include <cstdio>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#include "base/join.h"
#include "base/output_file.h"
#include "cli/commands/commands.h"
#include "cli/commands/migrate_findings.h"
#include "cli/commands/migration_site.h"
#include "controllers/requirements/secret_exposure.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "migrate/chart_admission.h"
#include "migrate/controller_changes.h"
#include "migrate/flux_dependents.h"
#include "migrate/inventory.h"
#include "migrate/monitoring.h"
#include "migrate/object_checks.h"
#include "migrate/outdated_crds.h"
#include "migrate/own_values.h"
#include "migrate/policy_requirements.h"
#include "migrate/scripts.h"
#include "migrate/sleeping_findings.h"
#include "migrate/stages.h"
#include "patch/json_patch.h"
#include "pipeline/cluster/compare_reports.h"
#include "policy/kyverno/crds/outdated.h"
#include "project/render/render.h"
#include "report/output.h"
#include "yaml/yaml.h"

namespace portcullis::cli {
namespace {

class MigrationPlanner {
 public:
  MigrationPlanner(const Args& args, const migrate::Survey& survey, pipeline::LiveCluster& cluster,
                   DiagnosticSink& sink)
      : args_(args), survey_(survey), cluster_(cluster), sink_(sink) {}

  int Run() {
    values_ = migrate::ChooseValues(survey_, args_.migrate.image, arena_, findings_);
    const base::Result<void> surveyed = SurveyInstallation();
    Check(surveyed);
    CheckSecretExposure();
    Check(CheckChart());
    Check(migrate::FindSettingDifferences(survey_, findings_));
    Check(migrate::FindWebhookParameters(survey_, findings_));
    Check(CheckCrds());
    migrate::DescribeSleepingPolicies(survey_, findings_);
    migrate::FindRequesterWarnings(survey_, findings_);
    CheckObjects();
    migrate::FindControllerChanges(
        survey_, findings_,
        [this](const doc::Value& object) { cluster_.NoteProgress(object.StringAt("kind")); },
        [this](const base::Error& error) { sink_.Error(error); });
    if (!args_.migrate.directory.empty() && surveyed.ok()) Check(WriteFiles());
    if (args_.format == "text") {
      PrintText();
    } else {
      PrintMachineDocument(args_, Document());
    }
    if (sink_.errors() != 0) return kExitInput;
    return findings_.Count(migrate::Level::kAttention) != 0 ? kExitFindings : kExitClean;
  }

 private:
  void Check(const base::Result<void>& result) {
    if (!result.ok()) sink_.Error(result.error());
  }

  // Reads the parts of Kyverno's installation that the plan depends on. If this fails, the plan's
  // files are not written, because they would be incomplete.
  base::Result<void> SurveyInstallation() {
    PC_ASSIGN(leftovers_, migrate::FindLeftovers(survey_, findings_));
    PC_ASSIGN(values_.values, migrate::WithMonitoring(survey_, values_.values, arena_, findings_));
    PC_ASSIGN(flux_,
              migrate::FindFluxDependents(survey_.client, survey_.kyverno, arena_, findings_));
    migrate::AccountForFlags(survey_.kyverno, findings_);
    migrate::AccountForPodSettings(survey_, findings_);
    migrate::AccountForObjects(survey_, leftovers_, findings_);
    return migrate::AccountForKeys(survey_, findings_);
  }

  // Reports CRDs that lack fields which Portcullis knows. This is only a note, because no stored
  // policy can be using those fields.
  base::Result<void> CheckCrds() {
    PC_ASSIGN(const std::vector<std::string> outdated, migrate::OutdatedCrds(survey_.client));
    for (const std::string& one : outdated)
      findings_.Note("crd-outdated", "CRDs",
                     "these cannot store every field that Portcullis knows; " +
                         std::string(policy::kyverno::kUpdateCrdsAdvice),
                     one);
    return {};
  }

  void CheckSecretExposure() {
    const doc::Value own =
        survey_.own_values.is_map() ? survey_.own_values : doc::Value::EmptyMap();
    if (controllers::ExposesSecrets(patch::ApplyMergePatch(arena_, values_.values, own)))
      findings_.Attention("secrets-exposed", "Values",
                          std::string(controllers::kSecretExposureAdvice) +
                              ". Put your choice into my-values.yaml before the first step");
  }

  // Checks that the cluster's policies admit the objects of Portcullis's chart. It renders the
  // stage `enforce`, which has every object that is created while Kyverno still enforces policies.
  base::Result<void> CheckChart() {
    project::HelmOptions options;
    options.release = "portcullis";
    options.ns = survey_.found.portcullis.ns;
    options.kube_version = "1.30.0";  // the oldest version that the chart allows
    options.values = {
        yaml::ToString(migrate::StageValues(values_, migrate::Stage::kEnforce, arena_))};
    const std::string own = args_.migrate.directory + "/my-values.yaml";
    if (std::error_code error;
        !args_.migrate.directory.empty() && std::filesystem::exists(own, error))
      options.flags = {"--values=" + own};
    // CheckSecretExposure reports that refusal, so it need not keep the objects from being checked.
    options.flags.push_back("--set=" + std::string(controllers::kAcceptSecretExposure) + "=true");
    const auto rendered = project::RenderChart(args_.migrate.chart, options);
    if (!rendered.ok()) {
      findings_.Note("chart-unchecked", "Chart",
                     "your policies were not tried on its objects: " + rendered.error().message);
      return {};
    }
    std::vector<std::string> manifests;
    for (const project::RenderedText& one : *rendered) manifests.push_back(one.text);
    return migrate::CheckChartAdmission(survey_, manifests, findings_);
  }

  void CheckObjects() {
    migrate::ObjectChecks checks(survey_, args_.registry.enabled, findings_);
    migrate::ReportComparison comparison(
        survey_.catalog(), {.tuning = survey_.tuning,
                            .selects = [](std::string_view, std::string_view) { return true; },
                            .differs = std::bind_front(&migrate::ObjectChecks::Judge, &checks),
                            .agrees = std::bind_front(&migrate::ObjectChecks::Agree, &checks)});
    const auto needs_objects = [this](const background::PolicyEntry& policy) {
      return migrate::ObjectChecks::Needs(policy) ||
             (policy.type != policy::RuleType::kDelete && survey_.sleeping.Has(policy.Describe()));
    };
    if (ReadReports(cluster_, comparison) != pipeline::StoredReports::kIncomplete) {
      pipeline::CompareObjects(
          cluster_, comparison,
          {needs_objects, std::bind_front(&migrate::ObjectChecks::AddObject, &checks)});
    }
    checks.Finish(comparison);
    Check(migrate::FindPolicyDifferences(survey_, checks.examples(), findings_));
    equal_ = comparison.equal();
    different_ = comparison.different();
    ignored_ = comparison.ignored();
    coverage_ = checks.coverage();
  }

  base::Result<void> WriteFiles() {
    namespace fs = std::filesystem;
    std::error_code error;
    const auto absolute = [&error](const std::string& path) {
      return path.empty() || !fs::exists(path, error) ? path : fs::absolute(path, error).string();
    };
    const std::vector<migrate::PlanFile> files = migrate::PlanFiles(
        survey_, values_, leftovers_,
        {absolute(args_.kubeconfig), args_.context, absolute(args_.migrate.chart)});
    const fs::path directory = args_.migrate.directory;
    const std::string summary = (directory / "plan.json").string();
    // Create the directory before checking for existing files, because a path such as "new/../old"
    // does not resolve until "new" exists.
    fs::create_directories(directory, error);
    if (error) return base::OutputError(directory.string(), "cannot create it", error.value());
    // Overwrite files only in the directory of an earlier plan, so that a user's own values.yaml is
    // not lost.
    const bool is_plan = fs::exists(summary, error);
    std::vector<std::string> names = migrate::OptionalPlanFiles();
    for (const migrate::PlanFile& file : files) names.push_back(file.name);
    for (const std::string& name : names) {
      if (!is_plan && fs::exists(directory / name, error))
        return base::OutputError((directory / name).string(),
                                 "it exists and is not part of a plan; choose another directory");
    }
    for (const migrate::PlanFile& file : files) files_.push_back(file.name);
    const auto write_summary = [&] {
      return base::WriteWhole(summary, report::JsonText(Document(), 2) + "\n");
    };
    PC_TRY(write_summary());
    for (const std::string& name : migrate::OptionalPlanFiles()) {
      if (std::ranges::count(files_, name) == 0 && !fs::remove(directory / name, error) && error)
        return base::OutputError((directory / name).string(), "cannot remove it", error.value());
    }
    for (const migrate::PlanFile& file : files) {
      PC_TRY(base::WriteWhole((directory / file.name).string(), file.text));
      if (file.text.starts_with("#!"))
        fs::permissions(directory / file.name, fs::perms::owner_exec, fs::perm_options::add, error);
    }
    if (const fs::path own = directory / "my-values.yaml"; !fs::exists(own, error))
      PC_TRY(base::WriteWhole(
          own.string(), "# Your own chart values. `portcullis migrate plan` keeps this file.\n"));
    PC_ASSIGN(const std::vector<std::string> replaced,
              migrate::FindReplacedLists(directory.string()));
    for (const std::string& problem : replaced)
      findings_.Attention("values-replaced", "Values", problem);
    // Write plan.json again if there are new findings. It was first written early, to mark the
    // directory as a plan.
    return replaced.empty() ? base::Result<void>() : write_summary();
  }

  std::vector<std::pair<std::string_view, std::size_t>> Summary() const {
    return {{"attention", findings_.Count(migrate::Level::kAttention)},
            {"notes", findings_.Count(migrate::Level::kNote)},
            {"equal", equal_},
            {"different", different_},
            {"ignored", ignored_},
            {"errors", sink_.errors()}};
  }

  doc::Value Document() {
    using doc::MapWithoutUnset;
    const auto number = [](std::size_t n) { return doc::Value::Int(static_cast<std::int64_t>(n)); };
    doc::MapBuilder summary;
    for (const auto& [name, count] : Summary()) summary.Set(name, number(count));
    const migrate::Kyverno& kyverno = survey_.kyverno;
    return MapWithoutUnset(
        arena_,
        {{"schema", "portcullis/migration-plan/v1"},
         {"kyverno", MapWithoutUnset(arena_, {{"namespace", kyverno.ns},
                                              {"release", kyverno.Release()},
                                              {"version", kyverno.Version()},
                                              {"configMap", kyverno.ConfigMapName()},
                                              {"flux", flux_}})},
         {"values", values_.values},
         {"controllers", doc::MapAt(values_.controllers, "controllers")},
         {"files", doc::MakeStringList(arena_, files_)},
         {"protected", doc::MakeStringList(arena_, leftovers_.kept)},
         {"findings", FindingsDocument(findings_, arena_)},
         {"coverage",
          MapWithoutUnset(arena_, {{"results", number(coverage_.compared + coverage_.uncompared)},
                                   {"comparedResults", number(coverage_.compared)},
                                   {"policies", number(coverage_.policies)},
                                   {"comparedPolicies", number(coverage_.compared_policies)}})},
         {"summary", summary.Build(arena_)}});
  }

  void PrintText() const {
    const auto line = [](const std::string& text) { report::PrintLine(text, stdout); };
    line("Kyverno " + survey_.kyverno.Version() + " in the namespace " + survey_.kyverno.ns);
    PrintFindings(findings_, args_);
    std::puts("");
    line("Compared " + coverage_.Describe() + " with Kyverno's reports.");
    if (ignored_ != 0 && args_.verbose)
      line(
          "The ignored results show no difference in a verdict. They come from admission requests, "
          "from other tools or from outdated reports, or one engine has skipped the rule.");
    line(base::Join(Summary(), ", ", [](const auto& one) {
      return std::string(one.first) + ": " + std::to_string(one.second);
    }));
    if (args_.migrate.directory.empty()) line("Pass -o DIR to write the values and scripts.");
    if (!files_.empty())
      line("Wrote the values and scripts to " + args_.migrate.directory +
           ". `portcullis migrate status` names the next one to run.");
  }

  const Args& args_;
  const migrate::Survey& survey_;
  pipeline::LiveCluster& cluster_;
  DiagnosticSink& sink_;
  base::Arena arena_;
  migrate::Findings findings_;
  migrate::ChartValues values_;
  migrate::Leftovers leftovers_;
  doc::Value flux_;
  std::vector<std::string> files_;
  migrate::ComparedShare coverage_;
  std::size_t equal_ = 0;
  std::size_t different_ = 0;
  std::size_t ignored_ = 0;
};

}  // namespace

int RunMigratePlan(const Args& args) {
  DiagnosticSink sink(nullptr, ConsoleOf(args));
  base::Arena arena;
  MigrationSite site(args, sink);
  if (!site.Connect()) return kExitInput;
  const base::Result<migrate::Installation> found = site.ReadInstallation(arena);
  if (!found.ok()) {
    sink.Error(found.error());
    return kExitInput;
  }
  if (!found->kyverno[migrate::Component::kAdmission]) {
    const std::string& ns = args.migrate.kyverno_namespace;
    base::Error error(
        base::ErrorCode::kNotFound,
        "Kyverno is not installed: " + (ns.empty() ? "the cluster" : "the namespace " + ns) +
            " has no Deployment of its admission controller");
    error.hint = "without Kyverno there is nothing to migrate; install the chart of Portcullis";
    sink.Error(error);
    return kExitInput;
  }
  const migrate::Survey* survey = site.Survey(*found);
  return survey == nullptr ? kExitInput
                           : MigrationPlanner(args, *survey, site.cluster(), sink).Run();
}

}  // namespace portcullis::cli
