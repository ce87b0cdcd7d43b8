// Declares `apply`, `validate` and `scan`, whose findings decide whether a CI pipeline continues.

#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cli/commands/commands.h"
#include "cli/declarations/declarations.h"
#include "cli/declarations/shared_flags.h"
#include "go/time.h"
#include "project/files/input_record.h"
#include "report/results.h"
#include "schema/names.h"

namespace portcullis::cli {
namespace {

// Adds -o with the report formats. `use` says which other kinds of value it accepts.
void AddReports(Command& command, Parsed& parsed, OutputUse use) {
  AddOutput(command, parsed, {report::FormatNames().begin(), report::FormatNames().end()},
            std::string(". To write a file too, give FORMAT=FILE, or a name ending in .json, "
                        ".sarif, .html, .md, .xml or .txt (repeatable)") +
                (use == OutputUse::kObjects
                     ? ". Any other value is a file or directory for mutated and generated objects"
                     : ""));
  command.outputs = use;
}

// Adds the flags that choose which policy results count, and how they are shown.
void AddPolicyResults(Command& command, Parsed& parsed) {
  Args& args = parsed.args;
  pipeline::ApplyOptions& apply = args.apply;
  AddReports(command, parsed, OutputUse::kObjects);
  const FlagGroup results = command.Group(kResultsGroup);
  results.Add("--stats", &args.stats, "start with finding counts per policy");
  results.Add("--limit N", &args.limit,
              "maximum number of findings to list, most severe first (0: counts only)");
  results.Add("-q,--quiet", &args.quiet,
              "print one line per finding and no summary, and warn only of unchecked inputs and "
              "unwritten outputs");
  results
      .Add("--severity LEVEL", &args.severity,
           "minimum policy severity to report (a policy without one counts as medium)")
      .OneOf({"critical", "high", "medium", "low", "info"})
      .Key("severity", ConfigType::kText, "Minimum policy severity to report.");
  results.Add("--only POLICY...", &args.only, "report only these policies (wildcards allowed)")
      .Key("only", ConfigType::kTexts, "Report only these policies.");
  results.Add("--show-passes", &args.results.show_passes, "list passing results too");
  results.Add("--why POLICY...", &apply.why,
              "explain these policies' verdicts, or why they did not match, on standard error");
  results.Add("--all-violations", &apply.all_violations,
              "report every violation of a rule in an object, not only the first");
  results.Add("--generate-exceptions", &args.results.generate_exceptions,
              "print a PolicyException for each failure instead of the results");
  results
      .Add("--exempt-containers", &args.results.exempts_containers,
           "make each of those exceptions exempt only the failing container")
      .Needs("--generate-exceptions");
  results
      .Add("--generated-exception-ttl DURATION", &args.results.exception_ttl,
           "lifetime of those exceptions; 0 for none")
      .Check([](const std::string& word) {
        return go::ParseGoDuration(word).ok() ? "" : "expected a duration such as 48h";
      });

  const FlagGroup kyverno = command.Group(kKyvernoGroup);
  kyverno.Add("-t,--table", &parsed.table, "same as -o table");
  kyverno.Add("-p,--policy-report", &parsed.policy_report, "same as -o report");
  kyverno.Add("--output-format yaml|json|table", &parsed.report_format,
              "format of that report; table is the same as --table");
  kyverno.Add("--detailed-results", &args.detailed_results, "include messages in the table");
  kyverno
      .Add("--warn-exit-code N", &apply.warn_exit_code,
           "exit status when there are warnings but no failures")
      .Key("warnExitCode", ConfigType::kNumber,
           "Exit status when there are warnings but no failures.");
  kyverno.Add("--warn-no-pass", &apply.warn_no_pass,
              "also use --warn-exit-code when nothing passed");

  const FlagGroup failure = command.Group(kFailureGroup);
  failure
      .Add("--strict", &args.strict,
           "exit 3 on unchecked input and on warnings, such as a policy that matched nothing. "
           "Skipped files that are not manifests do not count")
      .Key("strict", ConfigType::kOn, "Exit 3 on warnings (default false).");
  failure.Add("--allow-empty", &args.allow_empty, "succeed when there is nothing to evaluate")
      .Key("allowEmpty", ConfigType::kOn, "Succeed when nothing was checked (default false).");
  failure.Add("--audit-warn", &apply.audit_warn, "report Audit and Warn violations as warnings")
      .Key("auditWarn", ConfigType::kOn,
           "Report Warn and Audit violations as warnings (default false).");
  failure.Add(
      "--warnings-as-errors",
      [&apply] {
        if (apply.warn_exit_code == 0) apply.warn_exit_code = 1;
      },
      "exit 1 if any result is a warning");
}

void FinishPolicyResults(const Command& command, Parsed& parsed) {
  if (parsed.report_format != "table") return;
  parsed.table = true;
  command.Refuse({"--policy-report", "--generate-exceptions", "--plan", "--compare-reports"},
                 " cannot be combined with --output-format table", parsed);
}

// Adds --output-file and --output-dir. Unlike -o, they say whether the path is a file or a
// directory.
void AddObjectOutputs(const FlagGroup& flags, Args& args) {
  const auto write_to = [&args](bool is_file) {
    return [&args, is_file](const std::string& path) {
      args.output_path = path;
      args.output_is_file = is_file;
    };
  };
  flags.Add("--output-file FILE", write_to(true),
            "write mutated and generated objects to this file");
  flags
      .Add("--output-dir DIRECTORY", write_to(false),
           "write mutated and generated objects to this directory, one file each")
      .Excludes({"--output-file"});
}

void AddBaseline(Command& command, Args& args) {
  pipeline::ApplyOptions& apply = args.apply;
  const FlagGroup flags = command.Group(kProjectGroup);
  AddBaselineFile(flags, args);
  flags
      .Add("--allow-ignores", &apply.allow_ignores,
           "honour ignore comments and annotations in manifests")
      .Key("allowIgnores", ConfigType::kOn,
           "Honour ignore comments and annotations in manifests (default false).");
  flags.Add("--show-ignored", &apply.show_ignored, "list suppressed findings");
}

// Adds the flags that the commands which check a repository have in common.
void AddRepository(Command& command, Parsed& parsed, ConfigUse use) {
  Args& args = parsed.args;
  AddConfig(command, parsed, use);
  const FlagGroup flags = command.Group(kProjectGroup);
  flags
      .Add("--environment NAME...", &parsed.environments,
           "check only these environments of portcullis.yaml")
      .Key("environments", ConfigType::kEnvironments,
           "Roots that are checked separately, each with its own settings.");
  AddBaseline(command, args);
  AddSchemas(flags, args,
             "JSON Schemas for kinds without a CRD: a directory, a URL, a kubeconform template, "
             "crds-catalog or flux-schema (repeatable)");
  flags.Add("--from-cluster", &args.apply.from_cluster,
            "take the Kubernetes version and the CRDs from the current cluster");
  flags.Add("--changed-since REVISION", &args.changed_since,
            "evaluate only files that have changed since this git revision");
  const std::vector<std::string> classes(project::kGapNames.begin(), project::kGapNames.end());
  const FlagGroup failure = command.Group(kFailureGroup);
  failure
      .Add("--fail-on CLASS...", &args.apply.fail_on,
           "exit 3 if an input went unchecked for one of these reasons, which "
           "docs/reference/finding-codes.md explains")
      .OneOf(classes)
      .Key("failOn", ConfigType::kTexts, "Classes of unchecked input that exit 3.");
  failure
      .Add("--accept CLASS...", &args.apply.accept,
           "with --strict: allow these classes of unchecked input")
      .Key("accept", ConfigType::kTexts, "Classes of unchecked input that strict allows.")
      .choices = classes;
  AddServerSide(command.Group(kRequestsGroup), args);
  AddThreads(command.Group(), args);
}

bool ParseShard(std::string_view text, pipeline::ScanOptions& scan) {
  const auto read = [](std::string_view part, std::uint32_t& out) {
    const auto [end, error] = std::from_chars(part.begin(), part.end(), out);
    return error == std::errc() && end == part.end();
  };
  const std::size_t slash = text.find('/');
  return slash != std::string_view::npos && read(text.substr(0, slash), scan.shard) &&
         read(text.substr(slash + 1), scan.shards) && scan.shard < scan.shards;
}

}  // namespace

void DeclareApply(Command& program, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command = program.Add(
      {.name = "apply",
       .summary = "Evaluate policies against manifests",
       .run = RunGate,
       .statuses =
           {"no result is fail or error", "a result is fail or error",
            "invalid usage, input or output (valid inputs are still evaluated, and 2 wins over 1)",
            "no policy matched a resource, or a warning fails --strict or --fail-on"},
       .examples = {"portcullis apply policies/ -r deploy/",
                    "helm template web | portcullis apply policies/ -r -"},
       .common = {"--resource", "--pss", "--exception", "--render", "--output", "--why", "--strict",
                  "--baseline", "--update-baseline", "--fix"}});
  const FlagGroup inputs = command.Group(kInputsGroup);
  AddPolicies(
      inputs, args,
      "policies and bindings: files, directories, globs or - (default: from portcullis.yaml)");
  AddPodSecurity(command, args, " (default without policies: baseline)");
  AddEvaluation(command, parsed);
  inputs.AddInput("--json PATH...", args, MemberOf<&Options::payloads>,
                  "JSON or YAML payloads for policies in JSON mode");
  inputs.AddInput("--http-payload PATH...", args, MemberOf<&Options::http_payloads>,
                  "requests for policies in HTTP mode");
  inputs.AddInput("--envoy-payload PATH...", args, MemberOf<&Options::envoy_payloads>,
                  "requests for policies in Envoy mode");
  AddValidate(command.Group(kRequestsGroup), parsed,
              "how to treat objects that the API server would reject: warn, fail or ignore");
  AddPolicyResults(command, parsed);
  AddCheckPods(command.Group(kFailureGroup), args,
               "fail a workload whose Pods would be rejected, instead of warning of it");
  const FlagGroup mutations = command.Group("Mutations");
  mutations
      .Add("--fix", &args.apply.fix, "write mutations back to the manifests, preserving formatting")
      .Excludes({"--generate-exceptions"});
  mutations.Add("--dry-run", &args.apply.dry_run, "print a diff instead of writing files")
      .Needs("--fix");
  mutations
      .Add("--post-renderer", &args.apply.post_renderer,
           "print all manifests with mutations applied, as a Helm post-renderer. If a policy "
           "denies one, print nothing. Reads standard input unless -r is given")
      .Excludes({"--fix", "--generate-exceptions"});
  AddObjectOutputs(mutations, args);
  AddClusterFlag(command, args);
  AddRepository(command, parsed, ConfigUse::kOutputs);
  const FlagGroup kyverno = command.Group(kKyvernoGroup);
  kyverno.Add("-i,--stdin", &args.results.only_objects, "print mutated and generated objects only");
  kyverno.Add("--explain", &args.apply.explains_all, "same as --why for every policy")
      .Excludes({"--policy-report", "--generate-exceptions", "--stdin"});
  kyverno.Add("--continue-on-fail,--continue-on-error,--show-performance", &parsed.ignored_flag,
              "ignored: evaluation always continues");
  kyverno
      .Add("--concurrent N", &parsed.ignored_word,
           "ignored: a cluster is listed one page at a time")
      .TakeLast();
  command.finish = [&] {
    args.evaluation = {.assumes_pss = true, .has_gate = true, .warns_of_pods = true};
    FinishPolicyResults(command, parsed);
    FinishClusterFlag(command, parsed);
    // With --cluster, objects are not validated, because the API server has already accepted them.
    if (args.scan.enabled) {
      command.Refuse({"--operation", "--check-pods"}, " cannot be combined with --cluster", parsed);
    } else if (parsed.validate != "off") {
      args.apply.validate = parsed.validate == "strict" ? pipeline::ValidateMode::kStrict
                                                        : pipeline::ValidateMode::kWarn;
    }
    if (!args.apply.post_renderer) return;
    // No Flux variables are substituted, because the output goes straight to the cluster.
    args.search.gitops = false;
    if (args.resources.empty()) args.resources.emplace_back("-");
    // A post-renderer must not stop an installation that the cluster would admit, so Audit
    // violations and empty input do not fail the run.
    args.apply.audit_warn = true;
    args.allow_empty = true;
  };
}

void DeclareValidate(Command& program, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command = program.Add(
      {.name = "validate",
       .summary = "Check that the API server would accept manifests",
       .run = RunGate,
       .statuses = {"no object is invalid", "an object is invalid",
                    "invalid usage, or an input cannot be read",
                    "nothing could be validated, or a warning fails --strict or --fail-on"},
       .examples = {"portcullis validate deploy/ --kubernetes-version 1.34",
                    "portcullis validate . --render --strict"},
       .common = {"--crd", "--schemas", "--kubernetes-version", "--render", "--output", "--strict",
                  "--baseline", "--update-baseline"}});
  const FlagGroup inputs = command.Group(kInputsGroup);
  inputs.Add("manifests,-r,--resource PATH", &args.resources,
             "files, directories, globs, - for standard input");
  inputs.Add("--crd PATH...", &args.crds, "CRDs, in addition to those among the manifests");
  const FlagGroup requests = command.Group(kRequestsGroup);
  requests.Add("--old PATH", &args.old_file,
               "existing objects; a manifest of the same kind and name is checked as an update");
  AddDefaultNamespace(requests, args);
  AddKubernetesVersion(command, args, kRequestsGroup);
  AddReports(command, parsed, OutputUse::kReportFiles);
  const FlagGroup results = command.Group(kResultsGroup);
  results.Add("-q,--quiet", &args.quiet, "one line for each error, and no summary");
  results.Add("--limit N", &args.limit, "list at most this many errors");
  results.Add("--show-passes", &args.results.show_passes, "list valid objects too");
  results.Add("--show-secrets", &args.show_secrets, "do not mask the values of Secrets");
  const FlagGroup failure = command.Group(kFailureGroup);
  failure.Add("--strict", &args.strict,
              "exit 3 on unchecked input and on warnings, such as a kind without a schema. Skipped "
              "files that are not manifests do not count");
  failure.Add("--allow-empty", &args.allow_empty, "exit 0 when nothing could be validated");
  AddSearch(command, args);
  AddRepository(command, parsed, ConfigUse::kEnvironments);
  AddKubeconfig(command.Group(kProjectGroup), args, "--from-cluster");
  command.finish = [&] {
    args.evaluation = {
        .has_policies = false,
        .judges_documents = true,
        .old_means_update = true,
        .has_gate = true,
        .baseline_scope = "validate",
        .no_resources = "no manifests given: name files or directories, or - for standard input"};
    args.apply.validate = pipeline::ValidateMode::kStrict;
    args.search.validates = true;
  };
}

void DeclareScan(Command& program, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command =
      program.Add({.name = "scan",
                   .summary = "Evaluate policies against a cluster's objects, read-only",
                   .run = RunGate,
                   .statuses = {"no result is fail or error",
                                "a result is fail or error, --plan found a change, or "
                                "--compare-reports found a difference",
                                "invalid usage or input, or a part of the cluster cannot be read",
                                "no policy matched an object, or a warning fails --strict"},
                   .examples = {"portcullis scan policies/ -n shop",
                                "portcullis scan --pss restricted -o report.html"},
                   .common = {"--pss", "--context", "--namespace", "--selector", "--output",
                              "--stats", "--only", "--baseline", "--plan"}});
  const FlagGroup inputs = command.Group(kInputsGroup);
  inputs.Add("policies", &args.policies,
             "local policies: files, directories, globs or - (default: the cluster's policies)");
  AddPodSecurity(command, args);
  AddExceptions(inputs, args);
  AddClusterSelection(command, args);
  const FlagGroup cluster = command.Group(kClusterGroup);
  cluster.Add("-A,--all-namespaces", &parsed.ignored_flag, "read all namespaces (the default)")
      .Excludes({"--namespace"});
  cluster.Add("-l,--selector SELECTOR", &args.scan.selector, "label selector, as for kubectl");
  const auto set_shard = [&parsed](const std::string& text) {
    if (!ParseShard(text, parsed.args.scan))
      parsed.refused = "--shard: expected I/N with I from 0 to N-1, such as 0/4";
  };
  cluster.Add("--shard I/N", set_shard, "evaluate part I of N; I starts at 0");
  cluster
      .Add("--shard-by object|namespace", &args.scan.shard_by,
           "`object` gives shards of equal size; `namespace` lets each shard download only its own "
           "namespaces")
      .Needs("--shard");
  cluster.Add("--kyverno-compat", &args.kyverno_compat,
              "follow the ConfigMap kyverno/kyverno, as serve does with this flag");
  const auto set_config = [&parsed](const std::string& text) {
    const std::size_t slash = text.find('/');
    if (slash == std::string::npos || !schema::IsDns1123Label(text.substr(0, slash)) ||
        !schema::IsDns1123Subdomain(text.substr(slash + 1)))
      parsed.refused = "--kyverno-config: expected NAMESPACE/NAME";
    parsed.args.kyverno_config = text;
  };
  cluster.Add("--kyverno-config NAMESPACE/NAME", set_config, "Kyverno's ConfigMap")
      .Needs("--kyverno-compat");
  const FlagGroup migration = command.Group("Migration");
  migration.Add("--plan", &args.scan.plan,
                "show what the controllers would create, update and delete");
  migration
      .Add("--controllers NAME...", &args.serve.controllers,
           "controllers to plan for (default: all)")
      .Needs("--plan");
  migration
      .Add("--exclude-namespaces NAMESPACE...", &args.excluded_namespaces,
           "namespaces that serve excludes, besides kube-system and kube-node-lease")
      .Needs("--plan");
  migration
      .Add("--compare-reports", &args.scan.compare_reports,
           "list results that differ from the cluster's PolicyReports")
      .Excludes({"--plan"});
  AddPolicyResults(command, parsed);
  const FlagGroup results = command.Group(kResultsGroup);
  results.Add("--show-secrets", &args.show_secrets, "show Secret values instead of ***");
  results.Add("-v,--verbose", &args.verbose, "list every diagnostic, and the count of each kind");
  AddBaseline(command, args);
  AddGit(command, args);
  AddRegistry(command, args.registry);
  command.finish = [&] {
    args.scan.enabled = true;
    FinishPolicyResults(command, parsed);
    FinishClusterSelection(parsed);
    args.evaluation.has_gate = !args.scan.plan && !args.scan.compare_reports;
    if (args.evaluation.has_gate) return;
    args.run = args.scan.plan ? RunScanPlan : RunScanCompare;
    command.formats = {"text", "json", "yaml"};
    command.outputs = OutputUse::kFormat;
    command.Refuse({"--pss", "--selector", "--table", "--policy-report", "--stats", "--limit",
                    "--severity", "--only", "--why", "--baseline", "--update-baseline",
                    "--allow-ignores", "--generate-exceptions", "--audit-warn", "--warn-exit-code"},
                   " cannot be combined with --plan or --compare-reports", parsed);
  };
}

}  // namespace portcullis::cli
