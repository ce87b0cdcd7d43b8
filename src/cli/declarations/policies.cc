// Declares the flags and help of the commands for policy authors, such as `check`, `test` and
// `diff`.

#include "cli/commands/commands.h"
#include "cli/declarations/declarations.h"
#include "cli/declarations/shared_flags.h"

namespace portcullis::cli {

constexpr std::string_view kReportFileHelp = ". To write a file too, give FORMAT=FILE (repeatable)";

void DeclareExplain(Command& program, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command = program.Add(
      {.name = "explain",
       .summary = "Show how each verdict was reached",
       .run = RunExplain,
       .statuses = {"no result is fail or error", "a result is fail or error",
                    "invalid usage or input", "no policy matched a resource"},
       .examples = {"portcullis explain policy.yaml -r pod.yaml",
                    "portcullis explain policy.yaml -r new.yaml --operation UPDATE --old old.yaml"},
       .common = {"--resource", "--pss", "--exception", "--params", "--userinfo", "--operation",
                  "--old", "--output"}});
  command.Group().Add("policies", &args.policies,
                      "files, directories, globs or - (default: from portcullis.yaml)");
  AddPodSecurity(command, args, " (default without policies: baseline)");
  AddEvaluation(command, parsed);
  AddExceptionTrust(command.Group(kInputsGroup), args);
  command.Group(kRequestsGroup)
      .Add("--check-pods", &args.check_pods,
           "also explain the Pod that the controller of each workload would create");
  AddConfig(command, parsed, ConfigUse::kInputs);
  command.Group(kProjectGroup)
      .Add(
          "--environment NAME",
          [&parsed](const std::string& name) { parsed.environments = {name}; },
          "use the policies and settings of this environment of portcullis.yaml");
  AddOutput(command, parsed);
  // If a lookup finds several equally near definitions of an object, `explain` shows the evaluation
  // with one of them and only warns about the others.
  command.finish = [&] { args.evaluation = {.assumes_pss = true, .checks_rivals = false}; };
}

void DeclareCheck(Command& program, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command = program.Add(
      {.name = "check",
       .summary = "Check policies without evaluating them",
       .run = RunCheck,
       .statuses = {"no errors", "a warning fails --strict",
                    "a policy has an error, or invalid usage",
                    "there are no policies or exceptions"},
       .examples = {"portcullis check policies/", "portcullis check policies/ --strict -o github"},
       .common = {"--crd", "--strict", "--baseline", "--kubernetes-version", "--render",
                  "--exclude", "--output"}});
  const FlagGroup flags = command.Group();
  flags.Add("policies", &args.policies,
            "files, directories, globs or - (default: from portcullis.yaml)");
  AddExceptions(flags, args);
  AddExceptionTrust(flags, args);
  AddCrds(flags, args);
  flags.Add("--strict", &args.strict, "treat warnings as errors");
  AddBaselineFile(flags, args);
  AddNow(flags, args, "time for the expiry of exceptions");
  flags.Add("--static-manifests", &args.static_manifests,
            "check each directory as an API server's staticManifestsDir");
  AddKubernetesVersion(command, args);
  AddOutput(command, parsed, {"text", "json", "yaml", "sarif", "github", "gitlab"},
            kReportFileHelp);
  command.outputs = OutputUse::kReportFiles;
  AddSearch(command, args);
  AddRegistryAccess(command.Group(kRegistryGroup), args.registry);
  AddConfig(command, parsed, ConfigUse::kPolicySets);
  command.finish = [&] {
    if (args.policies.empty()) {
      parsed.refused = "no policies given: pass files, directories, or - for standard input";
      return;
    }
    command.config = ConfigUse::kVersion;
    if (args.apply.update_baseline && args.apply.baseline.empty())
      parsed.refused = "--update-baseline needs --baseline FILE";
  };
}

void DeclareTest(Command& program, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command = program.Add(
      {.name = "test",
       .summary = "Run policy tests",
       .run = RunTest,
       .statuses = {"all test cases pass", "a test case fails",
                    "invalid usage, or an invalid test or input", "there are no test cases"},
       .examples = {"portcullis test policies/", "portcullis test . --strict --coverage --gaps"},
       .common = {"--test-case-selector", "--fail-only", "--coverage", "--gaps", "--strict",
                  "--kubernetes-version", "--registry", "--output"}});
  const FlagGroup flags = command.Group();
  flags.Add("dirs", &args.test.paths, "directories or test files (default: current directory)");
  flags.Add("-f,--file-name NAME", &args.test.file_name, "test file name");
  flags.Add("-t,--test-case-selector SELECTOR", &args.test.case_selector,
            "run only matching cases");
  AddExceptionTrust(flags, args);
  flags.Add(
      "--strict", &args.strict,
      "fail on warnings, such as a test case with a wrong rule name, and on what --gaps finds");
  flags.Add("--allow-empty", &args.allow_empty, "succeed when there is nothing to test");
  AddNow(flags, args);
  AddKubernetesVersion(command, args);
  AddThreads(flags, args);
  AddOutput(command, parsed, {"table", "text", "json", "yaml", "markdown", "junit"},
            kReportFileHelp, "-o,--output,--output-format");
  command.outputs = OutputUse::kReportFiles;
  const FlagGroup results = command.Group(kResultsGroup);
  results.Add("--coverage", &args.test.coverage,
              "list the validations that never fail in your tests");
  results.Add("--gaps", &args.test.gaps,
              "find places that a policy forgets, such as init containers, by moving your tests' "
              "violations there");
  results.Add("--fail-only", &args.test.fail_only, "show only failures");
  AddShowSecrets(results, args);
  results.Add("-v,--verbose", &args.verbose, "list everything that is otherwise summarized");
  AddRegistry(command, args.registry);
  AddGit(command, args);
  const FlagGroup kyverno = command.Group(kKyvernoGroup);
  kyverno.Add("--detailed-results", &args.detailed_results, "include messages in the table");
  kyverno.Add("--require-tests", &args.test.require_tests, "fail if no test file is found");
  kyverno.Add(
      "--warnings-as-errors", &args.test.fails_on_deprecations,
      "fail a test that uses something which Kyverno has deprecated, such as a ClusterPolicy");
}

void DeclareDiff(Command& program, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command = program.Add(
      {.name = "diff",
       .summary = "Show which decisions change between two sets of policies",
       .run = RunDiff,
       .statuses = {"no decision changes", "a decision changes, for better or worse",
                    "invalid usage or input",
                    "no policy matched a resource, or a resource could not be compared"},
       .examples = {"portcullis diff main:policies/ policies/ -r deploy/",
                    "portcullis diff old.yaml new.yaml --search"},
       .common = {"--resource", "--since", "--cluster", "--search", "--counterexamples", "--render",
                  "--output"}});
  const FlagGroup sides = command.Group("The two sides");
  AddPolicies(sides, args, "old and new policies; REVISION:PATH reads from git");
  sides.Add("--old-resource,--old-resources PATH...", &args.diff.old_resources,
            "manifests for the old policies (default: same as -r)");
  sides.Add("--since REVISION", &args.diff.since,
            "compare with the policies, manifests, other inputs and portcullis.yaml at this git "
            "revision");
  sides
      .Add("--old-now TIME", &args.diff.old_now,
           "time seen by the old policies (default: same as --now)")
      .Check(TimeProblem);
  AddPodSecurity(command, args);
  AddEvaluation(command, parsed);
  AddClusterFlag(command, args);
  const FlagGroup checks = command.Group("The checks of apply, with --since");
  AddValidate(checks, parsed,
              "with strict, an object that the API server would reject counts as denied")
      .Needs("--since");
  AddServerSide(checks, args).Needs("--since");
  AddSchemas(checks, args,
             "JSON Schemas for kinds without a CRD, for --validate strict (repeatable)")
      .Needs("--since");
  AddCheckPods(checks, args, "a workload whose Pods would be rejected counts as denied")
      .Needs("--since");
  const FlagGroup search = command.Group("Search");
  search
      .Add("--search", &args.diff.search,
           "generate objects that the old and new policies treat differently")
      .Excludes({"--cluster", "--old-resource", "--old", "--defaulting"});
  search
      .Add("--counterexamples FILE", &args.diff.counterexamples,
           "write those objects to this file as YAML")
      .Needs("--search");
  search.Add("--seed N", &args.diff.seed, "seed of the search").Needs("--search");
  search.Add("--max-objects N", &args.diff.max_objects, "objects to try (default: 3000)")
      .Range(1, 200'000)
      .Needs("--search");
  AddConfig(command, parsed, ConfigUse::kInputs);
  command.Group().Add("--allow-empty", &args.allow_empty,
                      "succeed when there is nothing to compare");
  AddOutput(command, parsed);
  command.finish = [&] {
    args.evaluation = {
        .assumes_pss = !args.diff.since.empty(),
        .weighs_exceptions = false,
        .unread_hint = "pass manifests with -r, or leave it out of the policies with --exclude",
        .no_resources = "no resources given: pass them with -r, or use --search or --cluster"};
    if (!args.diff.since.empty()) command.config = ConfigUse::kEnvironments;
    args.diff.one_operation = command.IsGiven("--operation");
    FinishClusterFlag(command, parsed);
    args.evaluation.warns_of_pods = args.check_pods;
    if (args.scan.enabled) {
      command.Refuse({"--validate", "--server-side", "--schemas", "--check-pods"},
                     " cannot be combined with --cluster", parsed);
    } else if (!args.diff.since.empty() && parsed.validate != "off") {
      args.apply.validate = parsed.validate == "strict" ? pipeline::ValidateMode::kStrict
                                                        : pipeline::ValidateMode::kWarn;
    }
    if (args.scan.enabled && args.operation != "CREATE" && args.operation != "UPDATE")
      parsed.refused = "--operation must be CREATE or UPDATE with --cluster";
    if (args.diff.search && args.operation == "CONNECT")
      parsed.refused = "--search tries CREATE, UPDATE or DELETE, not CONNECT";
  };
}

void DeclareAutogen(Command& program, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command = program.Add(
      {.name = "autogen",
       .summary = "Show the Pod controller rules generated from Kyverno policies",
       .run = RunAutogen,
       .statuses = {"success", "a policy cannot be rewritten without changing its meaning",
                    "invalid usage or input", "there are no policies"},
       .examples = {"portcullis autogen policy.yaml",
                    "portcullis autogen validating-policy.yaml --target native"}});
  const FlagGroup flags = command.Group();
  flags.Add("policies", &args.policies, kPathsHelp).Required();
  flags.Add("--target controllers|native", &args.autogen.target,
            "`controllers` prints the rules for Pod controllers. `native` prints "
            "policies.kyverno.io policies as Kubernetes' own admission policies; for a "
            "ClusterPolicy or Policy, use `convert --to native`");
  AddExceptionTrust(flags, args);
  AddKubernetesVersion(command, args);
  AddOutput(command, parsed);
}

void DeclarePss(Command& program, Parsed& parsed) {
  Command& command =
      program.Add({.name = "pss",
                   .summary = "Print the Pod Security Standards as native policies",
                   .run = RunPss,
                   .statuses = kPlainStatuses,
                   .examples = {"portcullis pss baseline",
                                "portcullis pss restricted:v1.30 > restricted.yaml"}});
  command.Group()
      .Add("level", &parsed.args.pss, "baseline or restricted, optionally with a version")
      .Check(PodSecurityProblem);
  AddKubernetesVersion(command, parsed.args);
}

void DeclareSchema(Command& program, Parsed& parsed) {
  Command& command = program.Add(
      {.name = "schema",
       .summary = "Print a JSON Schema for editors",
       .run = RunSchema,
       .statuses = kPlainStatuses,
       .examples = {"portcullis schema", "portcullis schema policy > policy.schema.json"}});
  command.Group().Add("kind", &parsed.args.schema_name,
                      "policy, exception, test, values, user-info, config, or one kind such as "
                      "ValidatingPolicy (default: list the names)");
  AddOutput(command, parsed, {"json", "yaml"});
}

}  // namespace portcullis::cli
