// Declares `migrate` and `convert`, which help users to move away from Kyverno and its classic
// policies.

#include <algorithm>
#include <string>
#include <vector>

#include "cli/commands/commands.h"
#include "cli/declarations/declarations.h"
#include "cli/declarations/shared_flags.h"

namespace portcullis::cli {
namespace {

// Adds the flags for the namespaces of Portcullis and Kyverno. `ours` and `theirs` describe their
// defaults in the help.
void AddEngineNamespaces(FlagGroup flags, MigrateArgs& migrate, const std::string& ours,
                         const std::string& theirs) {
  flags.Add("-n,--namespace NAME", &migrate.ns, "namespace of Portcullis (default: " + ours + ")")
      .Check(NamespaceProblem);
  flags
      .Add("--kyverno-namespace NAME", &migrate.kyverno_namespace,
           "namespace of Kyverno (default: " + theirs + ")")
      .Check(NamespaceProblem);
}

void AddMigratedCluster(FlagGroup flags, Args& args) {
  AddKubeconfig(flags, args);
  AddEngineNamespaces(flags, args.migrate, "where it is installed, or portcullis",
                      "where it is installed");
}

void DeclareMigrateCheck(Command& migrate, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command = migrate.Add(
      {.name = "check",
       .summary = "List what would behave differently for policy files, without a cluster",
       .run = RunMigrateCheck,
       .statuses = {"nothing needs attention", "a finding needs attention",
                    "invalid usage or input", "there are no policies or exceptions"},
       .examples = {"portcullis migrate check policies/",
                    "portcullis migrate check charts/policies --render -q"},
       .common = {"--crd", "--quiet", "--render", "--namespace", "--kyverno-namespace",
                  "--output"}});
  const FlagGroup flags = command.Group();
  flags.Add("policies", &args.policies, kPathsHelp);
  flags.Add("--crd PATH...", &args.crds, "CustomResourceDefinitions");
  AddEngineNamespaces(flags, args.migrate, "portcullis", "kyverno");
  AddExceptionTrust(flags, args);
  AddKubernetesVersion(command, args);
  AddOutput(command, parsed);
  command.Group(kResultsGroup).Add("-q,--quiet", &args.quiet, "show no notes");
  AddSearch(command, args);
  // These hidden flags are for the authors of src/differences/table.
  const FlagGroup hidden = command.Group(kHiddenGroup);
  hidden.Add("--table PATH", &args.migrate.table, "");
  hidden.Add("--mismatches PATH", &args.migrate.mismatches, "");
  hidden.Add("--rules", &args.migrate.shows_rules, "");
  command.finish = [&] {
    if (args.policies.empty() && args.migrate.mismatches.empty())
      parsed.refused = "no policies given: pass files, directories, or - for standard input";
  };
}

void DeclareMigratePlan(Command& migrate, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command = migrate.Add(
      {.name = "plan",
       .summary = "List what would behave differently, and write values and scripts",
       .run = RunMigratePlan,
       .statuses = {"nothing needs attention", "a finding needs attention",
                    "something could not be read, or Kyverno is not installed"},
       .examples = {"portcullis migrate plan",
                    "portcullis migrate plan -o migration --image example.com/portcullis:TAG"},
       .common = {"--output", "--image", "--chart", "--context", "--namespace", "--registry",
                  "--quiet"}});
  const FlagGroup flags = command.Group();
  AddMigratedCluster(flags, args);
  flags.Add("--image NAME", &args.migrate.image,
            "image of Portcullis; needed until it is installed");
  flags.Add(
      "--chart PATH", &args.migrate.chart,
      "the Helm chart to check and install: a directory, an archive, or oci://ADDRESS:VERSION");
  AddOutput(command, parsed, {"text", "json", "yaml"},
            "; or a directory, to also write Helm values and scripts there (repeatable)");
  command.Group(kResultsGroup).Add("-q,--quiet", &args.quiet, "show no progress and no notes");
  command.Group(kResultsGroup).Add("-v,--verbose", &args.verbose, "show the notes in full");
  AddRegistry(command, args.registry);
  command.finish = [&] {
    std::erase_if(parsed.outputs, [&](const std::string& word) {
      if (std::ranges::count(command.formats, word) != 0) return false;
      if (!args.migrate.directory.empty() || word.empty())
        parsed.refused = "-o takes one directory";
      args.migrate.directory = word;
      return true;
    });
    WarnOfFormatAsPath(args.migrate.directory, "directory");
  };
}

void DeclareMigrateObserved(Command& migrate, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command = migrate.Add(
      {.name = "observed",
       .summary = "List the observed requests that Portcullis would deny, but Kyverno admitted",
       .run = RunMigrateObserved,
       .statuses = {"the cluster has refused every request that Portcullis would have denied",
                    "there is a difference, an undecided request, or a gap in the logs",
                    "a log or the cluster could not be read"},
       .examples = {"portcullis migrate observed --since 1h",
                    "portcullis migrate observed --log portcullis.log -o json"},
       .common = {"--since", "--log", "--context", "--namespace", "--verbose", "--output"}});
  const FlagGroup flags = command.Group();
  AddMigratedCluster(flags, args);
  flags.Add("--since TIME", &args.migrate.since,
            "leave out earlier requests: a duration such as 24h, or a time such as "
            "2026-01-31T12:00:00Z");
  flags.Add("--log FILE...", &args.migrate.logs,
            "saved logs of the server, or -, to read instead of those of the running replicas");
  AddNow(flags, args, "the time to use instead of the API server's");
  AddOutput(command, parsed);
  command.Group(kResultsGroup)
      .Add("-v,--verbose", &args.verbose, "list every request, instead of five examples");
}

void DeclareMigrateStatus(Command& migrate, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command = migrate.Add(
      {.name = "status",
       .summary = "Show which engine does what, and whether the next step is safe",
       .run = RunMigrateStatus,
       .statuses = {"the step is safe", "the step is unsafe, or something is wrong",
                    "the cluster could not be read"},
       .examples = {"portcullis migrate status",
                    "portcullis migrate status --before enforce --plan migration --wait 5m"},
       .common = {"--before", "--stage", "--plan", "--wait", "--context", "--namespace",
                  "--output"}});
  const FlagGroup flags = command.Group();
  AddMigratedCluster(flags, args);
  flags
      .Add("--before STEP", &args.migrate.step,
           "check whether this migration step is safe, instead of the next one. "
           "docs/migrating-from-kyverno.md describes the steps; cut-over.sh performs enforce, "
           "stop-kyverno and start-controllers")
      .OneOf({"observe", "enforce", "stop-kyverno", "start-controllers", "uninstall", "roll-back",
              "start-kyverno-controllers", "remove-from-git", "finish", "stop-predicting"});
  flags
      .Add("--stage NUMBER", &args.migrate.stage,
           "for a migration through Git: the number of the plan's stage-*.yaml file that you last "
           "committed. No step counts as safe until that file is deployed")
      .OneOf({"1", "2", "3", "4", "5"});
  flags.Add("--plan DIR", &args.migrate.directory,
            "directory that `migrate plan -o` wrote: also check its files, and the objects that "
            "must survive Kyverno's removal");
  flags.Add("--unlabeled-sources", &args.migrate.lists_sources,
            "only list the objects that generate rules clone and that lack Kyverno's label. After "
            "a rollback, Kyverno would miss changes to them");
  flags.Add("--wait DURATION", &args.migrate.wait, "how long to wait until the step is safe");
  AddOutput(command, parsed);
}

}  // namespace

void DeclareMigrate(Command& program, Parsed& parsed) {
  Command& migrate = program.Add(
      {.name = "migrate",
       .summary = "Plan and check a migration from Kyverno, read-only",
       .note = "`migrate plan -o DIR` writes the scripts that change the cluster. Run observe.sh, "
               "cut-over.sh, uninstall.sh and stop-predicting.sh in that order. Until the "
               "uninstall, rollback.sh goes back."});
  DeclareMigrateCheck(migrate, parsed);
  DeclareMigratePlan(migrate, parsed);
  DeclareMigrateObserved(migrate, parsed);
  DeclareMigrateStatus(migrate, parsed);
}

void DeclareConvert(Command& program, Parsed& parsed) {
  Args& args = parsed.args;
  ConvertArgs& convert = args.convert;
  Command& command = program.Add(
      {.name = "convert",
       .summary = "Convert ClusterPolicy, Policy and cleanup policies to CEL",
       .run = RunConvert,
       .statuses = {"everything was converted",
                    "a policy, exception or test could not be converted, or a test now fails",
                    "invalid input"},
       .examples = {"portcullis convert policies/ -o converted/",
                    "portcullis convert policy.yaml --to native"},
       .common = {"--to", "--output", "--force", "--drafts", "--crd", "--cluster",
                  "--kubernetes-version"}});
  const FlagGroup flags = command.Group();
  flags.Add("policies", &args.policies,
            "files, directories, globs or -, with exceptions and tests");
  flags.Add(
      "--to kyverno|native", &convert.target,
      "`kyverno` writes Kyverno's CEL kinds, such as ValidatingPolicy; `native` writes Kubernetes' "
      "own admission policies. If your input is already a CEL kind, use `autogen --target native`");
  flags.Add("-o,--output DIR", &convert.directory, "write to this directory, with the tests");
  flags.Add("--force", &convert.replaces, "replace files in that directory").Needs("--output");
  flags.Add("--deny-existing-violations", &convert.denies_existing_violations,
            "also deny updates of objects that already violate a rule");
  flags.Add("--keep-init-order", &convert.keeps_init_order,
            "also convert patches that make Kyverno reorder init containers; the new policy keeps "
            "the manifest's order");
  flags.Add("--attestation-conditions", &convert.checks_one_attestation,
            "also convert conditions on attestations; the new policy checks only one attestation "
            "of each type");
  flags.Add("--literal-values", &convert.takes_values_literally,
            "when converting operators such as AnyIn, treat * and ? in the checked object as plain "
            "characters, not wildcards");
  flags.Add("-v,--verbose", &args.verbose, "show the notes in full");
  flags.Add("--drafts", &convert.shows_drafts,
            "print rejected translations as comments, for you to correct");
  flags.Add("--exclude-namespaces NAMESPACE...", &args.excluded_namespaces,
            "with --to native: additional namespaces that the new policies skip");
  AddExceptionTrust(
      flags, args,
      ". --to native builds these exceptions into the new policies (default: every exception in "
      "your files; with --cluster, those that the installed Kyverno or Portcullis applies)");
  flags.Add("--crd PATH...", &args.crds, "CustomResourceDefinitions");
  flags.Add("--seed N", &args.diff.seed,
            "random seed for the objects on which old and new policies are compared");
  flags
      .Add("--max-objects N", &args.diff.max_objects,
           "objects to try for each policy (default: 1500)")
      .Range(1, 200'000);
  AddThreads(flags, args);
  AddKubernetesVersion(command, args);
  const FlagGroup cluster = command.Group(kClusterGroup);
  cluster.Add("-c,--cluster", &args.scan.enabled, "convert the policies of a cluster");
  AddKubeconfig(cluster, args, "--cluster");
  command.finish = [&] { WarnOfFormatAsPath(convert.directory, "directory"); };
}

}  // namespace portcullis::cli
