#ifndef PORTCULLIS_CLI_COMMANDS_MIGRATION_SITE_H_
#define PORTCULLIS_CLI_COMMANDS_MIGRATION_SITE_H_

// The cluster of `migrate plan` and `migrate status`, with its policies loaded as the planned
// server would load them. One thread.

#include <memory>
#include <optional>

#include "cli/args/args.h"
#include "migrate/survey.h"
#include "pipeline/cluster/live_cluster.h"
#include "pipeline/inputs/inputs.h"

namespace portcullis::cli {

class MigrationSite {
 public:
  // `sink` is borrowed, and gets what cannot be read.
  MigrationSite(Args args, DiagnosticSink& sink);

  // False after an error.
  bool Connect();
  pipeline::LiveCluster& cluster() { return *cluster_; }
  base::Result<migrate::Installation> ReadInstallation(base::Arena& arena);
  // Call it once. `found` is borrowed, and has Kyverno's admission controller. Null after an error.
  const migrate::Survey* Survey(const migrate::Installation& found);

  // In place of Survey: the policies as the installed server loads them. `portcullis` has its
  // webhook. Null after an error.
  const background::PolicyView* LoadInstalled(const migrate::Portcullis& portcullis);

 private:
  Args args_;  // the cluster sees later changes
  DiagnosticSink& sink_;
  // A policy that does not load is a finding, and not an error of the run.
  DiagnosticSink unshown_{nullptr, {}};
  Inputs inputs_;
  std::shared_ptr<pipeline::LiveCluster> cluster_;
  std::optional<migrate::Survey> survey_;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_MIGRATION_SITE_H_
