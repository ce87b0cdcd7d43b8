// The options of the commands beside `apply` that read policies.

#include "cli/args/args_parts.h"

namespace portcullis::cli {
namespace {

void AddTest(CLI::App& root, Parsed& parsed) {
  Args& args = parsed.args;
  CLI::App* app = root.add_subcommand("test", "Run policy tests");
  app->add_option("dirs", args.test.paths,
                  "directories or test files (default: current directory)");
  app->add_option("-f,--file-name", args.test.file_name, "test file name");
  app->add_option("-t,--test-case-selector", args.test.case_selector,
                  "run only matching cases: policy=GLOB,rule=GLOB,resource=GLOB");
  app->add_option("-o,--output-format,--output", parsed.outputs,
                  "table, json, yaml, markdown or junit");
  app->add_flag("--coverage", args.test.coverage, "list the validations that no test makes fail");
  AddSelfService(app, args.serve);
  app->add_option("--exception-namespace", args.serve.exception_namespaces,
                  "namespaces whose PolicyExceptions are not self-service")
      ->delimiter(',')
      ->needs("--self-service-exceptions");
  app->add_flag("--fail-only", args.test.fail_only, "show only failures");
  app->add_flag("--detailed-results", args.detailed_results, "include messages in the table");
  app->add_flag("--show-secrets", args.show_secrets, kShowSecrets);
  app->add_flag("--require-tests", args.test.require_tests, "fail if no test file is found");
  app->add_flag("--strict", args.strict, "fail test cases that check nothing");
  app->add_flag("--allow-empty", args.allow_empty, "succeed when there is nothing to test");
  AddRegistry(app, args.registry);
  app->add_option("--now", args.now, "time seen by policies, such as 2026-01-31T12:00:00Z");
  app->add_option("--color", parsed.color, "auto, always or never")
      ->check(CLI::IsMember({"auto", "always", "never"}));
  app->add_flag("--remove-color", parsed.remove_color, "same as --color=never");
  AddThreads(app, args);
  AddGit(app, args);
  app->add_flag("-v,--verbose", args.verbose, "list everything that is otherwise summarized");
  app->callback([&args] { args.command = Command::kTest; });
}

void AddConvert(CLI::App& root, Args& args) {
  CLI::App* app =
      root.add_subcommand("convert", "Convert ClusterPolicy, Policy and cleanup policies to CEL");
  app->add_option("policies", args.policies,
                  "files, directories, globs or -, with exceptions and tests");
  app->add_option("--to", args.convert.target,
                  "kyverno (default) gives ValidatingPolicy and its relatives; native gives "
                  "Kubernetes' own admission policies")
      ->check(CLI::IsMember({"kyverno", "native"}));
  CLI::Option* directory = app->add_option("-o,--output", args.convert.directory,
                                           "write to this directory, with the tests")
                               ->type_name("DIR");
  app->add_flag("--force", args.convert.replaces, "replace files in that directory")
      ->needs(directory);
  app->add_flag("--deny-existing-violations", args.convert.denies_existing_violations,
                "also deny updates of objects that already violate a rule");
  app->add_flag("--keep-init-order", args.convert.keeps_init_order,
                "also convert merges after which Kyverno reorders init containers");
  app->add_flag(
      "--literal-values", args.convert.takes_values_literally,
      "take * and ? in an object's values for plain characters in AnyIn and its relatives");
  app->add_flag("--drafts", args.convert.shows_drafts,
                "print the unchecked translation of each declined policy, as a comment");
  app->add_option("--exclude-namespaces", args.excluded_namespaces,
                  "with --to native: namespaces to exempt, besides those of the installation")
      ->delimiter(',');
  app->add_option("--exception-namespace", args.serve.exception_namespaces,
                  "with --to native: namespaces whose exceptions are built in, or * (default: all "
                  "in files, and those that the installation honours in a cluster)")
      ->delimiter(',');
  app->add_option("--crd", args.crds, "CustomResourceDefinitions")->delimiter(',');
  CLI::Option* cluster =
      app->add_flag("-c,--cluster", args.scan.enabled, "convert the policies of a cluster");
  app->add_option("--kubeconfig", args.serve.kubeconfig,
                  "kubeconfig file (default: $KUBECONFIG or ~/.kube/config)")
      ->needs(cluster);
  app->add_option("--context", args.serve.context, "kubeconfig context (default: current context)")
      ->needs(cluster);
  app->add_option("--seed", args.diff.seed,
                  "seed of the search that checks each result (default: 1)")
      ->type_name("N");
  app->add_option("--max-objects", args.diff.max_objects,
                  "objects to try for each policy (default: 1500)")
      ->type_name("N")
      ->check(CLI::Range(1, 200'000));
  app->footer(
      "Exit status: 0 everything was converted; 1 a policy, exception or test could not be "
      "converted; 2 invalid input.");
  app->callback([&args] { args.command = Command::kConvert; });
}

}  // namespace

void AddPolicyCommands(CLI::App& root, Parsed& parsed) {
  Args& args = parsed.args;
  AddTest(root, parsed);

  CLI::App* check = root.add_subcommand("check", "Check policies without evaluating them");
  check->add_option("policies", args.policies,
                    "files, directories, globs or - (default: from portcullis.yaml)");
  check->add_option("--crd,--crd-path,--crd-paths", args.crds, "CustomResourceDefinitions")
      ->delimiter(',');
  check->add_flag("--strict", args.strict, "treat warnings as errors");
  check->add_option("--now", args.now,
                    "time for the expiry of exceptions, such as 2026-01-31T12:00:00Z");
  check->add_flag("--static-manifests", args.static_manifests,
                  "check each directory as an API server's staticManifestsDir");
  AddSearch(check, parsed);
  AddConfig(check, parsed);
  AddOutput(check, parsed, "text, json, yaml, sarif, github or gitlab");
  check->callback([&args] { args.command = Command::kCheck; });

  CLI::App* explain = root.add_subcommand("explain", "Show how each verdict was reached");
  explain->add_option("policies", args.policies,
                      "files, directories, globs or - (default: from portcullis.yaml)");
  AddPodSecurity(explain, parsed);
  AddEvaluation(explain, parsed);
  AddConfig(explain, parsed);
  AddOutput(explain, parsed);
  explain->callback([&args] { args.command = Command::kExplain; });

  CLI::App* pss = root.add_subcommand("pss", "Print the Pod Security Standards as native policies");
  pss->add_option("level", args.pss,
                  "baseline or restricted, optionally with a version (restricted:v1.30)")
      ->check(IsPodSecurity);
  pss->callback([&args] { args.command = Command::kPss; });

  AddConvert(root, args);

  CLI::App* crds = root.add_subcommand("crds", "Print the CRDs of the Kyverno policy kinds");
  AddOutput(crds, parsed, "yaml or json");
  crds->callback([&args] { args.command = Command::kCrds; });

  CLI::App* schema = root.add_subcommand("schema", "Print a JSON Schema for editors");
  schema->add_option("kind", args.schema_name,
                     "policy, exception, test, values, user-info, config, or one kind such as "
                     "ValidatingPolicy (default: list the names)");
  AddOutput(schema, parsed, "json or yaml");
  schema->callback([&args] { args.command = Command::kSchema; });

  CLI::App* autogen = root.add_subcommand(
      "autogen", "Show the Pod controller rules generated from Kyverno policies");
  autogen->add_option("policies", args.policies, "files, directories, globs or -")->required();
  autogen
      ->add_option("--target", args.autogen.target,
                   "controllers, or native to convert to native admission policies")
      ->check(CLI::IsMember({"controllers", "native"}));
  AddOutput(autogen, parsed);
  autogen->callback([&args] { args.command = Command::kAutogen; });
}

}  // namespace portcullis::cli
