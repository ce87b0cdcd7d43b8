// The options of `migrate check`, `migrate plan` and `migrate status`.

#include <algorithm>
#include <string>
#include <vector>

#include "cli/args/args_parts.h"
#include "schema/names.h"

namespace portcullis::cli {
namespace {

std::string WhyNoNamespace(const std::string& word) {
  return schema::IsDns1123Label(word) ? std::string() : "expected the name of a namespace";
}

void AddMigrateCheck(CLI::App& migrate, Parsed& parsed) {
  Args& args = parsed.args;
  CLI::App* app = migrate.add_subcommand(
      "check", "List what would behave differently for policy files, without a cluster");
  app->add_option("policies", args.policies, "files, directories, globs or -");
  app->add_option("--crd", args.crds, "CustomResourceDefinitions")->delimiter(',');
  app->add_option("-n,--namespace", args.migrate.ns,
                  "namespace of Portcullis (default: portcullis)")
      ->type_name("NAME")
      ->check(WhyNoNamespace);
  app->add_option("--kyverno-namespace", args.migrate.kyverno_namespace,
                  "namespace of Kyverno (default: kyverno)")
      ->type_name("NAME")
      ->check(WhyNoNamespace);
  app->add_flag("-q,--quiet", args.quiet, "show no notes");
  app->add_option("--table", args.migrate.table)->group("");
  app->add_option("--mismatches", args.migrate.mismatches)->group("");
  app->add_flag("--rules", args.migrate.shows_rules)->group("");
  AddSearch(app, parsed);
  AddOutput(app, parsed);
  app->footer(
      "Exit status: 0 nothing needs attention; 1 something does; 2 invalid usage or input; 3 there "
      "are no policies or exceptions.\n\n"
      "Examples:\n"
      "  portcullis migrate check policies/\n");
  app->callback([&args, &parsed] {
    args.command = Command::kMigrateCheck;
    if (args.policies.empty() && args.migrate.mismatches.empty())
      parsed.refused = "no policies given: pass files, directories, or - for standard input";
  });
}

CLI::App* AddMigrateCommand(CLI::App& migrate, const char* name, const char* summary, Args& args) {
  CLI::App* app = migrate.add_subcommand(name, summary);
  app->add_option("--kubeconfig", args.serve.kubeconfig,
                  "kubeconfig file (default: as for kubectl)");
  app->add_option("--context", args.serve.context, "kubeconfig context (default: current context)");
  app->add_option("-n,--namespace", args.migrate.ns,
                  "namespace of Portcullis (default: where it is installed, or portcullis)")
      ->type_name("NAME")
      ->check(WhyNoNamespace);
  app->add_option("--kyverno-namespace", args.migrate.kyverno_namespace,
                  "namespace of Kyverno (default: where it is installed)")
      ->type_name("NAME")
      ->check(WhyNoNamespace);
  return app;
}

void AddMigratePlan(CLI::App& migrate, Parsed& parsed) {
  Args& args = parsed.args;
  CLI::App* app = AddMigrateCommand(
      migrate, "plan", "List what would behave differently, and write values and scripts", args);
  AddOutput(app, parsed,
            "the directory for Helm values and scripts, without which none are written; or text, "
            "json or yaml");
  app->add_option("--image", args.migrate.image,
                  "image of Portcullis; needed until it is installed")
      ->type_name("NAME");
  app->add_option(
         "--chart", args.migrate.chart,
         "the Helm chart to check and install: a directory, an archive or an oci:// address")
      ->type_name("PATH")
      ->capture_default_str();
  app->add_flag("-q,--quiet", args.quiet, "show no progress and no notes");
  AddRegistry(app, args.registry);
  app->footer(
      "Exit status: 0 nothing needs attention; 1 something does; 2 something could not be read, or "
      "Kyverno is not installed.\n\n"
      "Examples:\n"
      "  portcullis migrate plan -o migration --image registry.example.com/portcullis\n");
  app->callback([&args, &parsed] {
    args.command = Command::kMigratePlan;
    const std::vector<std::string> formats = FormatsOf(args.command);
    std::erase_if(parsed.outputs, [&](const std::string& word) {
      if (std::ranges::count(formats, word) != 0) return false;
      if (!args.migrate.directory.empty() || word.empty())
        parsed.refused = "-o takes one directory";
      args.migrate.directory = word;
      return true;
    });
  });
}

void AddMigrateStatus(CLI::App& migrate, Parsed& parsed) {
  Args& args = parsed.args;
  CLI::App* app = AddMigrateCommand(
      migrate, "status", "Show which engine does what, and whether the next step is safe", args);
  AddOutput(app, parsed);
  app->add_option("--before", args.migrate.step,
                  "check this step instead of the next one; enforce, stop-kyverno and "
                  "start-controllers are the parts of cut-over.sh")
      ->check(CLI::IsMember({"observe", "enforce", "stop-kyverno", "start-controllers", "uninstall",
                             "roll-back", "start-kyverno-controllers", "remove-from-git"}));
  app->add_option("--plan", args.migrate.directory,
                  "also check the files and the kept objects of the plan in this directory")
      ->type_name("DIR");
  app->add_flag("--unlabeled-sources", args.migrate.lists_sources,
                "only list the clone sources that Kyverno would not follow after a rollback");
  app->add_option("--wait", args.migrate.wait, "how long to wait until the step is safe")
      ->type_name("DURATION");
  app->footer(
      "Exit status: 0 the step is safe; 1 it is not, or something is wrong; 2 the cluster could "
      "not "
      "be read.");
  app->callback([&args] { args.command = Command::kMigrateStatus; });
}

}  // namespace

void AddMigrate(CLI::App& root, Parsed& parsed) {
  CLI::App* migrate =
      root.add_subcommand("migrate", "Plan and check a migration from Kyverno, read-only");
  migrate->require_subcommand(1);
  migrate->footer(
      "`migrate plan -o DIR` writes the scripts that change the\n"
      "cluster. Run observe.sh, cut-over.sh and uninstall.sh in\n"
      "that order. Until the last, rollback.sh goes back.");
  AddMigrateCheck(*migrate, parsed);
  AddMigratePlan(*migrate, parsed);
  AddMigrateStatus(*migrate, parsed);
}

}  // namespace portcullis::cli
