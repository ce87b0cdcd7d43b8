// The options of `review`, `serve` and of the commands of `webhooks` and `triggers`.

#include "cli/args/args_parts.h"

namespace portcullis::cli {
namespace {

void AddControllerOptions(CLI::App* app, ServeArgs& serve) {
  controllers::Tuning& tuning = serve.tuning;
  app->add_option("--controllers", serve.controllers,
                  "controllers to run: all, or any of reports, events, generate, mutate-existing, "
                  "cleanup, ttl, native-policies (default: none)")
      ->delimiter(',');
  app->add_option(
         "--controllers-role", serve.controllers_role,
         "webhook and worker split the controllers into their own Deployment (default: both)")
      ->check(CLI::IsMember({"both", "webhook", "worker"}));
  app->add_option("--resync-interval,--backgroundScanInterval", serve.resync_interval,
                  "time between full scans and synchronizations (default: 1h)");
  app->add_option("--deletion-grace-period", serve.deletion_grace_period,
                  "how long generated objects stay after their source, rule or policy is missing "
                  "(default: 10m)");
  app->add_flag("--open-reports,--openreportsEnabled", tuning.open_reports,
                "write openreports.io Reports instead of PolicyReports");
  app->add_flag("--report-native-mutations,--mutatingAdmissionPolicyReports",
                tuning.reports_native_mutations,
                "also scan with labelled MutatingAdmissionPolicies");
  app->add_option("--report-results,--allowedResults", tuning.report_results,
                  "results to store in reports (default: all)")
      ->delimiter(',')
      ->check(CLI::IsMember({"pass", "fail", "warn", "error", "skip"}));
  app->add_option("--report-rule-types,--enableReporting", tuning.report_rule_types,
                  "rule types to report (default: all)")
      ->delimiter(',')
      ->check(CLI::IsMember({"validate", "mutate", "mutateExisting", "generate", "imageVerify"}));
  app->add_flag("--success-events", tuning.success_events, "also emit PolicyApplied events");
  app->add_option("--omit-events,--omitEvents", tuning.omitted_events, "event reasons to omit")
      ->delimiter(',')
      ->check(CLI::IsMember({"PolicyViolation", "PolicyApplied", "PolicyError", "PolicySkipped"}));
  app->add_option(
      "--controllers-account,--backgroundServiceAccountName", tuning.controllers_account,
      "the user that runs the controllers, for permission checks (default: this process)");
  app->add_option("--cleanup-account", tuning.cleanup_account,
                  "cleanup and ttl delete only what RBAC allows this user to delete");
  app->add_option(
         "--update-requests-from", tuning.update_requests_from,
         "run and delete the UpdateRequests that Kyverno has left pending in this namespace")
      ->type_name("NAMESPACE");
}

}  // namespace

namespace {

constexpr const char* kConfigurations =
    "MutatingWebhookConfigurations and ValidatingWebhookConfigurations: files, directories, globs "
    "or -";

constexpr const char* kFormats = "text, json or yaml";

void AddReview(CLI::App& root, Parsed& parsed) {
  Args& args = parsed.args;
  CLI::App* app =
      root.add_subcommand("review", "Answer AdmissionReviews offline, as the webhook would");
  app->add_option("policies", args.policies, "files, directories, globs or -")->required();
  app->add_option("--request,--requests", args.requests,
                  "AdmissionReview files, or - for standard input")
      ->delimiter(',');
  AddEvaluation(app, parsed);
  app->add_option("--endpoint", args.endpoint,
                  "webhook path: /admit/validate, /admit/mutate or a Kyverno path (default: "
                  "/admit, which runs both phases)");
  app->add_flag("--allow-empty", args.allow_empty, "succeed when no policy matches");
  AddOutput(app, parsed, "json or yaml");
  app->callback([&args] { args.command = Command::kReview; });
}

void AddRoute(CLI::App& webhooks, Parsed& parsed) {
  Args& args = parsed.args;
  CLI::App* app = webhooks.add_subcommand(
      "route", "Show which webhooks a request calls, in order, including reinvocations");
  app->add_option("configurations", args.webhooks.configurations, kConfigurations)->required();
  app->add_option("--requests,--request", args.requests,
                  "request files: manifests, AdmissionReviews, or a list of {id, operation, "
                  "resource, namespace, name}")
      ->delimiter(',')
      ->required();
  app->add_option("--answers", args.webhooks.answers,
                  "file of mock responses by webhook name (default: all allow, and mutating "
                  "webhooks change the object)");
  app->add_flag("--down", args.webhooks.show_down,
                "show what happens when each webhook is unavailable");
  app->add_option("--namespaces", args.namespaces, "Namespace objects, for namespaceSelectors")
      ->delimiter(',');
  app->add_option("--crd,--crd-path,--crd-paths", args.crds, "CustomResourceDefinitions")
      ->delimiter(',');
  app->add_option("-u,--userinfo", args.userinfo,
                  "UserInfo file that describes the requesting user");
  app->add_flag("--allow-empty", args.allow_empty, "succeed when there are no requests");
  AddOutput(app, parsed, kFormats);
  app->callback([&args] { args.command = Command::kWebhooksRoute; });
}

void AddServe(CLI::App& root, Args& args) {
  ServeArgs& serve = args.serve;
  CLI::App* app = root.add_subcommand("serve", "Run the admission webhook");
  app->add_option("--policies", args.policies,
                  "policy files and directories, reloaded when they change")
      ->delimiter(',');
  app->add_option("--kubeconfig", serve.kubeconfig, "also load policies from this cluster");
  app->add_option("--context", serve.context, "kubeconfig context (default: the current one)");
  app->add_flag("--in-cluster", serve.in_cluster,
                "load policies from the Pod's cluster, using its service account");
  app->add_option("--look-up", serve.look_ups,
                  "resources that policies may read in the cluster, such as "
                  "configmaps,apps/deployments,secrets@NAMESPACE (default: none)")
      ->delimiter(',');
  serve.registry.enabled = true;
  AddRegistry(app, serve.registry);
  app->add_option("--image-cache-ttl", serve.registry.cache_ttl,
                  "how long a verified digest is remembered")
      ->capture_default_str()
      ->group(kRegistryGroup);
  app->add_flag("--cached-look-ups", serve.cached_look_ups,
                "answer lookups from watches: no API call, but they may miss recent writes");
  app->add_option(
         "--native", serve.native,
         "whether to evaluate the cluster's native policies, which the API server enforces itself")
      ->check(CLI::IsMember({"skip", "evaluate"}))
      ->capture_default_str();
  app->add_option("--register", serve.service,
                  "this server's Service, as NAMESPACE/NAME[:PORT]: manage its certificate, its "
                  "webhook configurations and policy status");
  app->add_option("--certificate-life", serve.certificate_life,
                  "lifetime of the managed certificate; it is renewed after two thirds")
      ->capture_default_str();
  app->add_option("--ca-bundle", args.ca_bundle,
                  "with --register and --cert: PEM file with the CA for the webhooks' caBundle "
                  "(default: ca.crt beside the certificate)");
  app->add_option("--exclude-namespaces", args.excluded_namespaces,
                  "with --register: namespaces that the webhooks skip, besides kube-system, "
                  "kube-node-lease and that of the Service")
      ->delimiter(',');
  AddControllerOptions(app, serve);
  app->add_flag("--kyverno-compat", serve.kyverno_compat,
                "act as Kyverno does: follow its ConfigMap, use its webhook names, delete "
                "cloneList copies with their rule, and more (see docs/controllers.md)");
  app->add_option("--kyverno-config", serve.kyverno_config,
                  "the ConfigMap that --kyverno-compat follows (default: kyverno/kyverno)")
      ->type_name("NAMESPACE/NAME")
      ->needs("--kyverno-compat");
  app->add_option(
         "--resource-filters", serve.resource_filters,
         "objects that are allowed without evaluation: '[kind,namespace,name]...', with wildcards")
      ->join(' ');
  app->add_option("--exclude-usernames", serve.exclude_usernames,
                  "users whose requests are allowed without evaluation: a comma-separated list "
                  "with wildcards; !NAME cancels an exemption")
      ->join(',');
  app->add_option("--exclude-groups", serve.exclude_groups, "like --exclude-usernames, for groups")
      ->join(',');
  app->add_option("--exclude-roles", serve.exclude_roles,
                  "like --exclude-usernames, for Roles, as NAMESPACE:NAME")
      ->join(',');
  app->add_option("--exclude-cluster-roles", serve.exclude_cluster_roles,
                  "like --exclude-usernames, for ClusterRoles")
      ->join(',');
  app->add_option("--exception-namespace,--exceptionNamespace", serve.exception_namespaces,
                  "namespaces whose PolicyExceptions apply, or * for all (default: none)")
      ->delimiter(',');
  AddSelfService(app, serve);
  app->add_flag("--observe", serve.observe,
                "log and count what would be denied or changed, but admit every request unchanged");
  app->add_flag("--ignore-failures,--forceFailurePolicyIgnore", serve.ignore_failures,
                "never deny a request because a Kyverno policy cannot be evaluated");
  app->add_option("--listen", serve.listen, "address and port; :PORT listens on IPv4 and IPv6")
      ->capture_default_str();
  app->add_option(
      "--cert", serve.certificate,
      "PEM file with the TLS certificate, reloaded when it changes (default: self-signed)");
  app->add_option("--key", serve.key, "PEM file with the TLS key");
  app->add_option("--write-cert", serve.write_certificate,
                  "write the self-signed certificate to this file, for clients to trust");
  app->add_option("--threads", serve.threads,
                  "number of threads that serve requests (default: one per CPU)");
  app->add_option("--memory-limit", serve.memory_limit,
                  "memory from which all budgets are derived, such as 512MiB (default: the "
                  "cgroup's limit, or 256MiB)")
      ->transform(CLI::AsSizeValue(false));
  app->add_option("--max-body", serve.max_body, "largest request, such as 8MiB")
      ->transform(CLI::AsSizeValue(false))
      ->capture_default_str();
  app->add_option("--max-connections", serve.max_connections, "maximum number of open connections")
      ->capture_default_str();
  app->add_option("--max-wait", serve.max_wait,
                  "shed load when requests queue for longer than this and the queue still grows")
      ->capture_default_str();
  app->add_option("--client-timeout", serve.client_timeout,
                  "time that a client has to send a request or to read a response")
      ->capture_default_str();
  app->add_option("--shutdown-delay", serve.shutdown_delay,
                  "how long to keep serving after SIGTERM")
      ->capture_default_str();
  app->add_option("--log-format", serve.log_format, "json or text; default: text on a terminal")
      ->check(CLI::IsMember({"json", "text"}));
  app->callback([&args] { args.command = Command::kServe; });
}

void AddCheck(CLI::App& webhooks, Parsed& parsed) {
  Args& args = parsed.args;
  CLI::App* app = webhooks.add_subcommand(
      "check", "Find webhooks that can lock up a cluster, slow it down or never match");
  app->add_option("configurations", args.webhooks.configurations, kConfigurations)->required();
  app->add_flag("--strict", args.strict, "treat warnings as errors");
  app->add_option("--now", args.now, "time for certificate checks, such as 2026-01-31T12:00:00Z");
  app->add_option("--crd,--crd-path,--crd-paths", args.crds, "CustomResourceDefinitions")
      ->delimiter(',');
  CLI::Option* resources = app->add_option("-r,--resource,--resources", args.resources,
                                           "manifests for the idempotence check of --policies")
                               ->delimiter(',');
  app->add_option("--policies", args.policies, "mutating policies to check for idempotence")
      ->delimiter(',')
      ->needs(resources);
  app->add_flag("--allow-empty", args.allow_empty, "succeed when there are no configurations");
  AddOutput(app, parsed, "text, json, yaml, sarif, github or gitlab");
  app->callback([&args] { args.command = Command::kWebhooksCheck; });
}

void AddGenerate(CLI::App& webhooks, Parsed& parsed) {
  Args& args = parsed.args;
  CLI::App* app = webhooks.add_subcommand(
      "generate", "Write the narrowest webhook configurations for a set of policies");
  app->add_option("policies", args.policies, "files, directories, globs or -")->required();
  app->add_option("--crd,--crd-path,--crd-paths", args.crds, "CustomResourceDefinitions")
      ->delimiter(',');
  app->add_option("--name", args.webhooks.configuration_name, "name of the configurations");
  app->add_option("--service", args.service,
                  "webhook Service, as NAMESPACE/NAME or NAMESPACE/NAME:PORT");
  app->add_option("--url", args.webhooks.url, "webhook URL, instead of a Service");
  app->add_option("--ca-bundle", args.ca_bundle,
                  "PEM file with the CA of the webhook's certificate");
  app->add_option("--exclude-namespaces", args.excluded_namespaces,
                  "additional namespaces to exclude (kube-system and the Service's namespace are "
                  "always excluded)")
      ->delimiter(',');
  app->add_option("--timeout", args.webhooks.timeout_seconds, "webhook timeout in seconds")
      ->check(CLI::Range(1, 30));
  app->add_flag("--allow-empty", args.allow_empty, "succeed when there are no policies");
  AddOutput(app, parsed, kFormats);
  app->callback([&args] { args.command = Command::kWebhooksGenerate; });
}

void AddRemove(CLI::App& webhooks, Args& args) {
  CLI::App* app =
      webhooks.add_subcommand("remove", "Delete the cluster objects created by `serve --register`");
  app->add_option("--service", args.service, "webhook Service, as NAMESPACE/NAME")
      ->capture_default_str();
  CLI::Option* file = app->add_option("--kubeconfig", args.serve.kubeconfig, "kubeconfig file");
  app->add_option("--context", args.serve.context, "kubeconfig context (default: current context)")
      ->needs(file);
  app->add_flag("--in-cluster", args.serve.in_cluster, "use the Pod's service account")
      ->excludes(file);
  app->callback([&args] { args.command = Command::kWebhooksRemove; });
}

void AddTriggers(CLI::App& root, Parsed& parsed) {
  Args& args = parsed.args;
  CLI::App* triggers = root.add_subcommand(
      "triggers", "List and retry the work of generate and mutate-existing rules in a cluster");
  triggers->require_subcommand(1);
  const auto add = [&](const char* name, const char* summary, Command command) {
    CLI::App* app = triggers->add_subcommand(name, summary);
    app->add_option("--service", args.service, "webhook Service, as NAMESPACE/NAME")
        ->capture_default_str();
    app->add_option("--kubeconfig", args.serve.kubeconfig,
                    "kubeconfig file (default: as for kubectl)");
    app->add_option("--context", args.serve.context,
                    "kubeconfig context (default: current context)");
    app->callback([&args, command] { args.command = command; });
    return app;
  };
  AddOutput(add("list",
                "List the pending and failed work of generate and mutate-existing rules, and "
                "generated objects whose trigger is unknown or that will be deleted",
                Command::kTriggersList),
            parsed, kFormats);
  add("retry", "Have all failed triggers tried again now", Command::kTriggersRetry);
}

}  // namespace

void AddWebhookCommands(CLI::App& root, Parsed& parsed) {
  AddReview(root, parsed);
  AddServe(root, parsed.args);
  CLI::App* webhooks =
      root.add_subcommand("webhooks", "Generate, check and simulate webhook configurations");
  webhooks->require_subcommand(1);
  AddRoute(*webhooks, parsed);
  AddCheck(*webhooks, parsed);
  AddGenerate(*webhooks, parsed);
  AddRemove(*webhooks, parsed.args);
  AddTriggers(root, parsed);
}

}  // namespace portcullis::cli
