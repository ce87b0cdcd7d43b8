// The options of `apply`, most of which other commands that evaluate policies have, too.

#include "cli/args/args_parts.h"
#include "cli/args/pod_security.h"
#include "go/time.h"

namespace portcullis::cli {
namespace {

bool IsNamespaceName(std::string_view word) {
  constexpr std::size_t kLongest = 63;
  return !word.empty() && word.size() <= kLongest && !word.starts_with('-') &&
         !word.ends_with('-') &&
         word.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string_view::npos;
}

}  // namespace

void AddOutput(CLI::App* app, Parsed& parsed, const char* formats) {
  app->add_option("-o,--output", parsed.outputs, formats);
  app->add_option("--color", parsed.color, "auto, always or never")
      ->check(CLI::IsMember({"auto", "always", "never"}));
  app->add_flag("--remove-color", parsed.remove_color, "same as --color=never");
}

void AddEvaluation(CLI::App* app, Parsed& parsed) {
  Args& args = parsed.args;
  app->add_option("-r,--resource,--resources", args.resources,
                  "manifests: files, directories, globs, or - for standard input")
      ->delimiter(',');
  app->add_option("--parameter-resource,--params", args.params,
                  "parameter objects for a binding's paramRef")
      ->delimiter(',');
  app->add_option("--target-resource,--target-resources", args.targets,
                  "targets of mutate-existing policies")
      ->delimiter(',');
  app->add_option("--crd,--crd-path,--crd-paths", args.crds, "CustomResourceDefinitions")
      ->delimiter(',');
  app->add_option("-e,--exception,--exceptions", args.exceptions,
                  "files and directories of PolicyExceptions")
      ->delimiter(',');
  app->add_flag("--exceptions-within-policies", parsed.ignored_flag,
                "ignored: PolicyExceptions among the policies always apply");
  app->add_flag("--exceptions-within-resources,--exceptions-with-resources",
                args.exceptions_within_resources,
                "also apply PolicyExceptions found among the resources");
  app->add_option("--namespaces", args.namespaces,
                  "additional Namespace objects, used only for lookups")
      ->delimiter(',');
  app->add_option("--context-file", args.context_files,
                  "Context and ClusterResource files with additional data for Kyverno lookups")
      ->delimiter(',');
  app->add_option("-f,--values-file", args.values_file,
                  "Values file: namespaces, subresources, request.operation");
  app->add_option("-s,--set", args.set_values, "global values as KEY=VALUE")->delimiter(',');
  app->add_option("-u,--userinfo", args.userinfo,
                  "UserInfo file that describes the requesting user");
  app->add_option("--authorizer", args.authorizer,
                  "fixed result for authorizer checks: allow, deny or no-opinion (default: "
                  "evaluate the RBAC objects in the inputs)")
      ->check(CLI::IsMember({"allow", "deny", "no-opinion"}));
  app->add_option("--now", args.now, "time seen by policies, such as 2026-01-31T12:00:00Z");
  app->add_option("--operation", args.operation, "CREATE, UPDATE, DELETE or CONNECT")
      ->check(CLI::IsMember({"CREATE", "UPDATE", "DELETE", "CONNECT"}));
  app->add_option("--old", args.old_file, "old objects of an UPDATE, paired by kind and name");
  AddDefaultNamespace(app, args);
  app->add_option("--defaulting", parsed.defaulting,
                  "apply API server defaults to resources: on or off")
      ->check(CLI::IsMember({"on", "off"}));
  app->add_flag("--show-secrets", args.show_secrets, kShowSecrets);
  AddSearch(app, parsed);
  AddRegistry(app, args.registry);
}

void AddDefaultNamespace(CLI::App* app, Args& args) {
  app->add_option("--default-namespace", args.default_namespace,
                  "namespace of objects that name none, such as that of a Helm release")
      ->check([](const std::string& word) {
        return IsNamespaceName(word) ? "" : "expected the name of a namespace";
      });
}

std::string IsPodSecurity(const std::string& word) {
  const auto question = ParsePodSecurity(word);
  return question.ok() ? std::string() : question.error().message;
}

void AddPodSecurity(CLI::App* app, Parsed& parsed) {
  app->add_option(
         "--pss", parsed.args.pss,
         "check the Pod Security Standards: baseline or restricted, optionally with a "
         "version, as in restricted:v1.30" +
             std::string(app->get_name() == "diff" ? "" : " (default without policies: baseline)"))
      ->check(IsPodSecurity);
}

void AddThreads(CLI::App* app, Args& args) {
  app->add_option("--threads", args.threads, "number of worker threads (default: one per CPU)")
      ->check(CLI::Range(1, 256));
}

void AddResultOptions(CLI::App* app, Parsed& parsed) {
  Args& args = parsed.args;
  AddOutput(
      app, parsed,
      "text, table, json, yaml, report, sarif, junit, github, gitlab, markdown or html. "
      "FORMAT=FILE, or a "
      "file ending in .json, .sarif, .html, .md, .xml or .txt, also writes a report (repeatable). "
      "Any other value is a file or directory for mutated and generated objects");
  app->add_flag("--stats", args.stats, "start with finding counts per policy");
  app->add_option("--limit", args.limit,
                  "maximum number of findings to list, most severe first (0: counts only)");
  app->add_flag("-q,--quiet", args.quiet,
                "print one line per finding, with no summary or input warnings");
  app->add_option("--severity", args.severity,
                  "minimum policy severity to report (policies default to medium)")
      ->check(CLI::IsMember({"critical", "high", "medium", "low", "info"}));
  app->add_option("--only", args.only, "report only these policies (wildcards allowed)")
      ->delimiter(',');
  app->add_flag("-t,--table", parsed.table, "same as -o table");
  app->add_flag("-p,--policy-report", parsed.policy_report, "same as -o report");
  app->add_option("--output-format", parsed.report_format, "policy report format: yaml or json")
      ->check(CLI::IsMember({"yaml", "json"}));
  app->add_flag("--detailed-results", args.detailed_results, "include messages in the table");
  app->add_flag("--show-passes", args.apply.show_passes, "list passing results too");
  app->add_option("--why", args.apply.why,
                  "explain these policies' verdicts, or why they did not match, on standard error")
      ->delimiter(',');
  app->add_flag("--strict", args.strict,
                "exit 3 on unchecked input and on warnings, such as a policy that matched nothing; "
                "skipped files that are no manifests do not count");
  app->add_flag("--allow-empty", args.allow_empty, "succeed when there is nothing to evaluate");
  app->add_flag("--audit-warn", args.apply.audit_warn,
                "report Audit and Warn violations as warnings");
  app->add_option("--warn-exit-code", args.apply.warn_exit_code,
                  "exit status when there are warnings but no failures");
  app->add_flag("--warn-no-pass", args.apply.warn_no_pass,
                "also use --warn-exit-code when nothing passed");
  app->add_flag_callback(
      "--warnings-as-errors",
      [&args] {
        if (args.apply.warn_exit_code == 0) args.apply.warn_exit_code = 1;
      },
      "exit 1 if any result is a warning");
  app->add_flag("--all-violations", args.apply.all_violations,
                "report every violation of a rule in an object, not only the first");
  app->add_flag("--generate-exceptions", args.apply.generate_exceptions,
                "print a PolicyException for each failure instead of the results");
  app->add_flag("--exempt-containers", args.apply.exempts_containers,
                "make each of those exceptions exempt only the failing container")
      ->needs("--generate-exceptions");
  app->add_option("--generated-exception-ttl", args.apply.exception_ttl,
                  "lifetime of those exceptions; 0 for none (default: 720h)")
      ->check([](const std::string& word) {
        return go::ParseGoDuration(word).ok() ? "" : "expected a duration such as 48h";
      });
}

void AddApply(CLI::App& root, Parsed& parsed) {
  Args& args = parsed.args;
  CLI::App* app = root.add_subcommand("apply", "Evaluate policies against manifests");
  app->add_option("policies", args.policies,
                  "policies and bindings: files, directories, globs or -");
  AddPodSecurity(app, parsed);
  AddEvaluation(app, parsed);
  AddResultOptions(app, parsed);
  app->add_option("--json", args.payloads, "JSON or YAML payloads for policies in JSON mode")
      ->delimiter(',');
  app->add_option("--http-payload", args.http_payloads, "requests for policies in HTTP mode")
      ->delimiter(',');
  app->add_option("--envoy-payload", args.envoy_payloads, "requests for policies in Envoy mode")
      ->delimiter(',');
  CLI::Option* fix = app->add_flag("--fix", args.apply.fix,
                                   "write mutations back to the manifests, preserving formatting");
  app->add_flag("--dry-run", args.apply.dry_run,
                "with --fix: print a diff instead of writing files")
      ->needs(fix);
  app->add_flag("--post-renderer", args.apply.post_renderer,
                "print all manifests with mutations applied, or nothing if a policy denies one; "
                "reads standard input unless -r is given")
      ->excludes(fix);
  app->get_option("--generate-exceptions")->excludes(fix)->excludes("--post-renderer");
  AddClusterOptions(app, parsed);
  AddValidateMode(app, parsed);
  AddProject(app, parsed);
  AddThreads(app, args);
  app->add_flag("-i,--stdin", args.apply.quiet_headings,
                "print mutated and generated objects only");
  app->add_flag("--continue-on-fail,--continue-on-error,--show-performance", parsed.ignored_flag,
                "ignored: evaluation always continues");
  app->add_option("--concurrent", parsed.ignored_word,
                  "ignored: a cluster is listed one page at a time")
      ->take_last();
  GroupOptions(*app);
  app->callback([&args, &parsed, app] {
    args.command = Command::kApply;
    CheckClusterOptions(*app, parsed);
    if (!args.apply.post_renderer) return;
    args.search.gitops = false;  // the output goes to the cluster without substitution
    if (args.resources.empty()) args.resources.emplace_back("-");
    // What a cluster would take must not stop an installation.
    args.apply.audit_warn = true;
    args.allow_empty = true;
  });
}

}  // namespace portcullis::cli
