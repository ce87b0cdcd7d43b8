// The options of `scan` and `apply --cluster`.

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "cli/args/args_parts.h"

namespace portcullis::cli {
namespace {

bool ParseShard(std::string_view text, ScanArgs& scan) {
  const auto read = [](std::string_view part, std::uint32_t& out) {
    const auto [end, error] = std::from_chars(part.begin(), part.end(), out);
    return error == std::errc() && end == part.end();
  };
  const std::size_t slash = text.find('/');
  return slash != std::string_view::npos && read(text.substr(0, slash), scan.shard) &&
         read(text.substr(slash + 1), scan.shards) && scan.shard < scan.shards;
}

void AddClusterSelection(CLI::App* app, Args& args) {
  app->add_option(
      "--kubeconfig", args.serve.kubeconfig,
      "kubeconfig file (default: $KUBECONFIG, ~/.kube/config, or the Pod's service account)");
  app->add_option("--context", args.serve.context, "kubeconfig context (default: current context)");
  app->add_option("-n,--namespace", args.scan.namespaces,
                  "read only the objects in these namespaces")
      ->delimiter(',');
  app->add_flag("--cluster-wide-resources", args.scan.cluster_scoped_only,
                "read only cluster-scoped objects");
  app->add_flag("--cluster-policies", args.scan.cluster_policies,
                "evaluate the cluster's policies in addition to local ones or --pss");
  app->add_option("--exception-namespace", args.serve.exception_namespaces,
                  "namespaces whose PolicyExceptions apply (default: all with the cluster's "
                  "policies, otherwise none); generated exceptions are put in the first one")
      ->delimiter(',');
  AddSelfService(app, args.serve);
  app->add_option("--page-size,--batch-size", args.scan.page_size,
                  "objects per list request (default: 100)")
      ->check(CLI::Range(1, 1'000'000))
      ->take_last();
}

void RejectOptions(const CLI::App& app, std::initializer_list<const char*> names,
                   const char* reason, Parsed& parsed) {
  for (const char* name : names) {
    const CLI::Option* option = app.get_option_no_throw(name);
    if (parsed.refused.empty() && option != nullptr && option->count() != 0)
      parsed.refused = std::string(name) + reason;
  }
}

void CompleteScanArgs(Parsed& parsed) {
  Args& args = parsed.args;
  args.apply.validate = ValidateMode::kOff;  // the API server has accepted these objects
  args.scan.cluster_policies =
      args.scan.cluster_policies || (args.policies.empty() && args.pss.empty());
  std::erase(args.scan.namespaces, "");
  if (args.scan.cluster_scoped_only && !args.scan.namespaces.empty())
    parsed.refused = "--cluster-wide-resources cannot be combined with --namespace";
}

}  // namespace

void AddClusterOptions(CLI::App* apply, Parsed& parsed) {
  apply->add_flag("-c,--cluster", parsed.args.scan.enabled,
                  "evaluate the objects of a cluster; -r then selects them by name");
  AddClusterSelection(apply, parsed.args);
}

void AddSelfService(CLI::App* app, ServeArgs& serve) {
  app->add_flag("--self-service-exceptions", serve.self_service_exceptions,
                "apply a PolicyException outside --exception-namespace to its own namespace, for "
                "policies that allow it");
}

void CheckClusterOptions(const CLI::App& apply, Parsed& parsed) {
  Args& args = parsed.args;
  if (!args.scan.enabled) {
    if (!args.apply.from_cluster)
      RejectOptions(apply, {"--kubeconfig", "--context"}, " needs a cluster: add --cluster",
                    parsed);
    RejectOptions(apply, {"--namespace", "--cluster-policies"}, " needs a cluster: add --cluster",
                  parsed);
    if (!args.apply.generate_exceptions && !args.serve.self_service_exceptions)
      RejectOptions(apply, {"--exception-namespace"}, " needs a cluster: add --cluster", parsed);
    if (args.scan.cluster_scoped_only)
      parsed.refused = "--cluster-wide-resources needs a cluster: add --cluster";
    return;
  }
  RejectOptions(apply,
                {"--fix", "--post-renderer", "--changed-since", "--old-resource", "--old", "--json",
                 "--http-payload", "--envoy-payload", "--params", "--namespaces",
                 "--target-resource", "--context-file", "--authorizer", "--validate", "--config",
                 "--schemas", "--from-cluster", "--default-namespace"},
                " cannot be combined with --cluster", parsed);
  if (args.command != Command::kDiff) {
    RejectOptions(apply, {"--operation"}, " cannot be combined with --cluster", parsed);
  } else if (args.operation != "CREATE" && args.operation != "UPDATE") {
    parsed.refused = "--operation must be CREATE or UPDATE with --cluster";
  }
  args.scan.as_admission = true;
  args.scan.names = std::exchange(args.resources, {});
  CompleteScanArgs(parsed);
}

void AddScan(CLI::App& root, Parsed& parsed) {
  Args& args = parsed.args;
  CLI::App* app =
      root.add_subcommand("scan", "Evaluate policies against the objects of a cluster, read-only");
  app->add_option(
      "policies", args.policies,
      "local policies: files, directories, globs or - (default: the cluster's policies)");
  app->add_option("--pss", args.pss, "check the Pod Security Standards: baseline or restricted")
      ->check(IsPodSecurity);
  app->add_option("-e,--exception,--exceptions", args.exceptions,
                  "files and directories of PolicyExceptions")
      ->delimiter(',');
  AddClusterSelection(app, args);
  app->add_flag("-A,--all-namespaces", parsed.ignored_flag, "read all namespaces (the default)")
      ->excludes("--namespace");
  app->add_option("-l,--selector", args.scan.selector, "label selector, as for kubectl");
  app->add_option_function<std::string>(
      "--shard",
      [&parsed](const std::string& text) {
        if (!ParseShard(text, parsed.args.scan))
          parsed.refused = "--shard: expected I/N with I from 0 to N-1, such as 0/4";
      },
      "evaluate part I of N, as I/N; I starts at 0");
  app->add_option("--shard-by", args.scan.shard_by,
                  "object (default) splits evenly; namespace also splits the list requests")
      ->check(CLI::IsMember({"object", "namespace"}))
      ->needs("--shard");
  app->add_flag("--kyverno-compat", args.serve.kyverno_compat,
                "follow the ConfigMap kyverno/kyverno, as serve does with this flag");
  CLI::Option* plan = app->add_flag("--plan", args.scan.plan,
                                    "show what the controllers would create, update and delete");
  app->add_option("--controllers", args.serve.controllers, "controllers to plan for (default: all)")
      ->delimiter(',')
      ->needs(plan);
  app->add_option("--exclude-namespaces", args.excluded_namespaces,
                  "namespaces that serve excludes, besides kube-system and kube-node-lease")
      ->delimiter(',')
      ->needs(plan);
  app->add_flag("--compare-reports", args.scan.compare_reports,
                "list results that differ from the cluster's PolicyReports")
      ->excludes(plan);
  AddResultOptions(app, parsed);
  app->add_flag("--show-secrets", args.show_secrets, "show Secret values instead of ***");
  app->add_flag("-v,--verbose", args.verbose, "list every diagnostic, and the count of each kind");
  AddBaseline(app, args);
  AddGit(app, args);
  AddRegistry(app, args.registry);
  GroupOptions(*app);
  app->footer(
      "Examples:\n"
      "  portcullis scan                      evaluate the cluster's policies\n"
      "  portcullis scan policies/ -n shop    try local policies on one namespace\n"
      "  portcullis scan --pss restricted -o report.html\n");
  app->callback([&args, &parsed, app] {
    args.scan.enabled = true;
    args.command = args.scan.plan              ? Command::kScanPlan
                   : args.scan.compare_reports ? Command::kScanCompare
                                               : Command::kApply;
    CompleteScanArgs(parsed);
    if (args.command == Command::kApply) return;
    RejectOptions(*app,
                  {"--pss", "--selector", "--table", "--policy-report", "--stats", "--limit",
                   "--severity", "--only", "--why", "--baseline", "--update-baseline",
                   "--allow-ignores", "--generate-exceptions", "--audit-warn", "--warn-exit-code"},
                  " cannot be combined with --plan or --compare-reports", parsed);
  });
}

}  // namespace portcullis::cli
