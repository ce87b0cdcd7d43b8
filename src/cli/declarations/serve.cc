#include "cli/commands/commands.h"
#include "cli/declarations/declarations.h"
#include "cli/declarations/shared_flags.h"

namespace portcullis::cli {
namespace {

void AddServeSources(Command& command, Args& args) {
  ServeArgs& serve = args.serve;
  const FlagGroup flags = command.Group("Policies and lookups");
  flags.Add("--policies PATH...", &args.policies,
            "files and directories of policies and lookup data, reloaded when they change");
  flags.Add("--kubeconfig FILE", &args.kubeconfig, "also load policies from this cluster");
  flags.Add("--context NAME", &args.context, "kubeconfig context (default: the current one)");
  flags.Add("--in-cluster", &serve.in_cluster,
            "load policies from the Pod's cluster, using its service account");
  flags.Add("--look-up RESOURCE...", &serve.look_ups,
            "resources that policies may read in the cluster, such as "
            "configmaps,apps/deployments,secrets@NAMESPACE (default: none)");
  flags.Add("--cached-look-ups", &serve.cached_look_ups,
            "answer lookups from watches: no API call, but they may miss recent writes");
  flags.Add("--secret-parameters", &serve.secret_parameters,
            "let cluster-wide policies use Secrets as parameters; any client of the webhook can "
            "then see them");
  flags.Add("--native skip|evaluate", &serve.native,
            "whether to evaluate the cluster's ValidatingAdmissionPolicies and "
            "MutatingAdmissionPolicies, which the API server enforces itself");
  flags.Add("--exception-namespace,--exceptionNamespace NAMESPACE...", &args.exception_namespaces,
            "namespaces whose PolicyExceptions apply, or * for all (default: none)");
  AddSelfService(flags, args);

  serve.registry.enabled = true;
  AddRegistry(command, serve.registry);
  command.Group(kRegistryGroup)
      .Add("--image-cache-ttl DURATION", &serve.registry.cache_ttl,
           "how long a verified digest is remembered");
}

void AddServeRegistration(FlagGroup flags, Args& args) {
  flags.Add("--register NAMESPACE/NAME[:PORT]", &args.serve.service,
            "let the server manage its certificate, its webhook configurations and the status of "
            "policies. The value names the server's Service");
  flags.Add("--webhook-owner NAME", &args.serve.webhook_owner,
            "with --register: the name of a ClusterRole and a ClusterRoleBinding. Once both are "
            "deleted, Kubernetes deletes the webhook configurations too");
  flags.Add("--certificate-life DURATION", &args.serve.certificate_life,
            "lifetime of the managed certificate; it is renewed after two thirds of that time");
  flags.Add("--key-rotation DURATION", &args.serve.key_rotation,
            "with --register: how often the keys in the webhooks' paths are replaced (default: "
            "10m, or 24h before Kubernetes 1.36)");
  flags.Add("--ca-bundle FILE", &args.ca_bundle,
            "with --register and --cert: PEM file with the CA for the webhooks' caBundle (default: "
            "ca.crt beside the certificate)");
  flags.Add("--exclude-namespaces NAMESPACE...", &args.excluded_namespaces,
            "with --register: namespaces that the webhooks skip, besides kube-system, "
            "kube-node-lease and that of the Service");
}

void AddServeControllers(Command& command, ServeArgs& serve) {
  controllers::Tuning& tuning = serve.tuning;
  const FlagGroup flags = command.Group("Controllers");
  flags.Add("--controllers NAME...", &serve.controllers,
            "controllers to run: all, or any of reports, events, generate, mutate-existing, "
            "cleanup, ttl, native-policies (default: none)");
  flags.Add("--controllers-role both|webhook|worker", &serve.controllers_role,
            "if the controllers have their own Deployment, pass `worker` there, and `webhook` in "
            "the webhook's Deployment");
  flags.Add("--pause-controllers", &tuning.paused,
            "the controllers queue their work, but write nothing");
  flags.Add("--resync-interval,--backgroundScanInterval DURATION", &serve.resync_interval,
            "time between full scans and synchronizations");
  flags.Add("--deletion-grace-period DURATION", &serve.deletion_grace_period,
            "how long generated objects stay after their clone source, rule or policy disappears");
  flags.Add("--protect-generation-labels", &tuning.protects_generation_labels,
            "let a user set the generate.kyverno.io labels on an object only if the user may edit "
            "the policy that they name; =false turns this off");
  flags.Add("--controllers-account,--backgroundServiceAccountName USER",
            &tuning.controllers_account,
            "the user that the controllers run as. When a policy is applied, the webhook checks "
            "this user's permissions (default: the server's own user)");
  flags.Add("--cleanup-account USER", &tuning.cleanup_account,
            "cleanup and ttl delete only what RBAC allows this user to delete");

  const FlagGroup reports = command.Group("Reports and events");
  reports.Add("--open-reports,--openreportsEnabled", &tuning.open_reports,
              "write openreports.io Reports instead of PolicyReports");
  reports.Add("--report-native-mutations,--mutatingAdmissionPolicyReports",
              &tuning.reports_native_mutations,
              "also scan with MutatingAdmissionPolicies that have the label "
              "reports.kyverno.io/enabled=true");
  reports
      .Add("--report-results,--allowedResults RESULT...", &tuning.report_results,
           "results to store in reports (default: all)")
      .OneOf({"pass", "fail", "warn", "error", "skip"});
  reports
      .Add("--report-rule-types,--enableReporting TYPE...", &tuning.report_rule_types,
           "rule types to report (default: all)")
      .OneOf({"validate", "mutate", "mutateExisting", "generate", "imageVerify"});
  reports.Add("--success-events", &tuning.success_events, "also emit PolicyApplied events");
  reports
      .Add("--omit-events,--omitEvents REASON...", &tuning.omitted_events, "event reasons to omit")
      .OneOf({"PolicyViolation", "PolicyApplied", "PolicyError", "PolicySkipped"});
}

void AddServeMigration(FlagGroup flags, Args& args) {
  ServeArgs& serve = args.serve;
  flags.Add("--kyverno-compat", &args.kyverno_compat,
            "act as Kyverno does: follow its ConfigMap, use its webhook names, and mutate "
            "existing objects only if Kyverno would");
  flags
      .Add("--predict-kyverno true|false", &serve.predicts_kyverno,
           "mutate an existing object only if Kyverno would, and otherwise leave it for you to "
           "decide. Also delete the clones of a cloneList or GeneratingPolicy with their policy "
           "(docs/holds.md; default: true)")
      .Needs("--kyverno-compat");
  flags.Add("--kyverno-config NAMESPACE/NAME", &args.kyverno_config, "Kyverno's ConfigMap")
      .Needs("--kyverno-compat");
  flags
      .Add("--kyverno-namespace NAME", &serve.kyverno_namespace,
           "pause the controllers while Kyverno's controllers run in this namespace (default: that "
           "of --kyverno-config)")
      .Needs("--kyverno-compat");
  flags.Add("--update-requests-from NAMESPACE", &serve.tuning.update_requests_from,
            "run and delete the UpdateRequests that Kyverno has left pending in this namespace");
  flags.Add("--observe", &serve.observe,
            "log and count what would be denied or changed, but admit every request unchanged");
}

void AddServeExemptions(FlagGroup flags, ServeArgs& serve) {
  flags
      .Add(
          "--resource-filters FILTER", &serve.resource_filters,
          "objects that are allowed without evaluation: '[kind,namespace,name]...', with wildcards")
      .Join(' ');
  flags
      .Add("--exclude-usernames PATTERN", &serve.exclude_usernames,
           "users whose requests are allowed without evaluation: a comma-separated list with "
           "wildcards; !NAME cancels an exemption")
      .Join(',');
  flags
      .Add("--exclude-groups PATTERN", &serve.exclude_groups,
           "like --exclude-usernames, for groups")
      .Join(',');
  flags
      .Add("--exclude-roles PATTERN", &serve.exclude_roles,
           "like --exclude-usernames, for Roles, as NAMESPACE:NAME")
      .Join(',');
  flags
      .Add("--exclude-cluster-roles PATTERN", &serve.exclude_cluster_roles,
           "like --exclude-usernames, for ClusterRoles")
      .Join(',');
  flags.Add("--ignore-failures,--forceFailurePolicyIgnore", &serve.ignore_failures,
            "never deny a request because a Kyverno policy cannot be evaluated");
}

void AddServeAddress(FlagGroup flags, ServeArgs& serve) {
  flags.Add("--listen ADDRESS:PORT", &serve.listen,
            "address and port; :PORT listens on IPv4 and IPv6");
  flags.Add("--cert FILE", &serve.certificate,
            "PEM file with the TLS certificate, reloaded when it changes (default: self-signed)");
  flags.Add("--key FILE", &serve.key, "PEM file with the TLS key");
  flags.Add("--write-cert FILE", &serve.write_certificate,
            "write the self-signed certificate to this file, for clients to trust");
  // Reject an empty value, as from an unset shell variable, because it would turn off the check of
  // client certificates.
  const auto requires_value = [](const std::string& word) {
    return std::string(word.empty() ? "the value is empty" : "");
  };
  flags
      .Add(
          "--client-ca FILE", &serve.client_ca,
          "PEM file with the CA of the API server's client certificate, reloaded when it changes; "
          "the webhook refuses reviews from other clients. Without it, a client needs a registered "
          "path with --register, and nothing otherwise")
      .Check(requires_value);
  flags.Add("--client-name NAME", &serve.client_name, "the common name in that certificate")
      .Check(requires_value)
      .Needs("--client-ca");
}

void AddServeLimits(FlagGroup flags, ServeArgs& serve) {
  flags.Add(
      "--threads N", &serve.threads,
      "number of threads that serve requests (default: one per CPU of the cgroup, at most 16)");
  flags.Add("--memory-limit SIZE", &serve.memory_limit,
            "memory that the server plans to stay within, such as 512MiB (default: the cgroup's "
            "limit, or 256MiB)");
  flags.Add("--max-body SIZE", &serve.max_body, "largest request");
  flags.Add("--max-connections N", &serve.max_connections, "maximum number of open connections");
  flags.Add("--max-wait DURATION", &serve.max_wait,
            "answer some requests with status 503 if they wait longer than this and the queue "
            "still grows");
  flags.Add("--client-timeout DURATION", &serve.client_timeout,
            "time that a client has to send a request or to read a response");
  flags.Add("--shutdown-delay DURATION", &serve.shutdown_delay,
            "how long to keep serving after SIGTERM");
}

}  // namespace

void DeclareServe(Command& program, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command = program.Add(
      {.name = "serve",
       .summary = "Run the admission webhook",
       .run = RunServe,
       .statuses = {"stopped by SIGTERM or SIGINT", "",
                    "invalid usage, or the server cannot start"},
       .examples = {"portcullis serve --policies policies/ --listen 127.0.0.1:9443",
                    "portcullis serve --in-cluster --register portcullis/portcullis"},
       .common = {"--policies", "--in-cluster", "--register", "--look-up", "--controllers",
                  "--exception-namespace", "--observe", "--listen", "--cert", "--key"}});
  AddServeSources(command, args);
  AddServeRegistration(command.Group("Registration"), args);
  AddServeControllers(command, args.serve);
  AddServeMigration(command.Group("Migration"), args);
  AddServeExemptions(command.Group("Exemptions"), args.serve);
  AddServeAddress(command.Group("Address and TLS"), args.serve);
  AddServeLimits(command.Group("Limits"), args.serve);
  command.Group().Add("--log-format json|text", &args.serve.log_format,
                      "format of the log (default: json, or text on a terminal)");
  command.finish = [&] { args.clones = false; };
}

}  // namespace portcullis::cli
