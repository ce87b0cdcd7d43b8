#include "cli/commands/migration_site.h"

#include <utility>

#include "base/join.h"
#include "migrate/own_values.h"

namespace portcullis::cli {
namespace {

// Returns the options for loading policies, with the clock fixed at the time of the run.
world::Options MigrationWorld(const Args& args) {
  world::Options out;
  out.clock = std::make_shared<provider::FixedClock>(RunTime(args));
  return out;
}

}  // namespace

MigrationSite::MigrationSite(Args args, DiagnosticSink& sink)
    : args_(std::move(args)), sink_(sink), inputs_(MigrationWorld(args_), unshown_) {
  args_.scan.enabled = args_.scan.cluster_policies = args_.kyverno_compat = true;
}

bool MigrationSite::Connect() {
  cluster_ = pipeline::LiveCluster::Connect(args_, sink_);
  return cluster_ != nullptr;
}

base::Result<migrate::Installation> MigrationSite::ReadInstallation(base::Arena& arena) {
  return migrate::ReadInstallation(cluster_->client(), args_.migrate.kyverno_namespace,
                                   args_.migrate.ns, arena);
}

const migrate::Survey* MigrationSite::Survey(const migrate::Installation& found) {
  migrate::Survey& survey = survey_.emplace(cluster_->client(), found);
  // Errors in my-values.yaml are ignored here. The code that compares it with the plan's values
  // reports them.
  survey.own_values =
      migrate::ReadPlanFile(args_.migrate.directory, "my-values.yaml", survey.arena).value_or({});
  if (const base::Result<void> read = survey.Read(); !read.ok()) {
    sink_.Error(read.error());
    return nullptr;
  }
  if (!migrate::HasCutOver(found)) {
    auto sleeping = migrate::SleepingPolicies::Read(survey.client, found.kyverno,
                                                    args_.migrate.directory, survey.arena);
    if (!sleeping.ok()) {
      sink_.Error(sleeping.error());
      return nullptr;
    }
    survey.sleeping = std::move(*sleeping);
  }
  args_.kyverno_config = found.kyverno.ns + "/" + found.kyverno.ConfigMapName();
  args_.excluded_namespaces = {found.portcullis.ns};
  inputs_.builder().exceptions() = survey.ChosenExceptionSettings();
  cluster_->Load(inputs_);
  survey.SetPolicies(inputs_.builder(), cluster_->view());
  return sink_.errors() == 0 ? &survey : nullptr;
}

const background::PolicyView* MigrationSite::LoadInstalled(const migrate::Portcullis& portcullis) {
  const migrate::Program server = portcullis.webhook->program();
  const auto items = [&](std::string_view flag) {
    return migrate::CommaItems(base::Join(server.FlagValues(flag), ","));
  };
  args_.kyverno_config = server.Flag("kyverno-config", "kyverno/kyverno");
  args_.excluded_namespaces = items("exclude-namespaces");
  args_.excluded_namespaces.push_back(portcullis.ns);
  inputs_.builder().exceptions() = world::ExceptionSettings::OfServer(
      items("exception-namespace"), server.Switch("self-service-exceptions", false));
  cluster_->Load(inputs_);
  return sink_.errors() == 0 ? &cluster_->view() : nullptr;
}

}  // namespace portcullis::cli
