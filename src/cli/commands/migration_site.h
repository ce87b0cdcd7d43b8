#ifndef PORTCULLIS_CLI_COMMANDS_MIGRATION_SITE_H_
#define PORTCULLIS_CLI_COMMANDS_MIGRATION_SITE_H_

// Gives the `migrate` commands access to the cluster, and loads its policies as the
// planned Portcullis server would. Not thread-safe.

#include <memory>
#include <optional>

#include "cli/args/args.h"
#include "migrate/survey.h"
#include "pipeline/cluster/live_cluster.h"
#include "pipeline/inputs/inputs.h"

namespace portcullis::cli {

class MigrationSite {
 public:
  // `sink` is borrowed. It receives the errors from reading the cluster.
  MigrationSite(Args args, DiagnosticSink& sink);

  // Connects to the cluster. Returns false after reporting an error.
  bool Connect();
  pipeline::LiveCluster& cluster() { return *cluster_; }
  base::Result<migrate::Installation> ReadInstallation(base::Arena& arena);
  // Reads Kyverno's settings and loads the policies. Returns null after reporting an error. Call it
  // only once. `found` is borrowed, and must include Kyverno's admission controller.
  const migrate::Survey* Survey(const migrate::Installation& found);

  // Loads the policies as the installed Portcullis server does. Returns null after reporting an
  // error. Call it instead of Survey. `portcullis.webhook` must be set.
  const background::PolicyView* LoadInstalled(const migrate::Portcullis& portcullis);

 private:
  Args args_;  // `cluster_` refers to this member, so it sees later changes to the options.
  DiagnosticSink& sink_;
  // This sink discards load errors, because a policy that does not load is a migration finding and
  // not an error of the run.
  DiagnosticSink unshown_{nullptr, {}};
  Inputs inputs_;
  std::shared_ptr<pipeline::LiveCluster> cluster_;
  std::optional<migrate::Survey> survey_;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_MIGRATION_SITE_H_
