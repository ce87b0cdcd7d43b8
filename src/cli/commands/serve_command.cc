#include <unistd.h>

#include <cstdio>

#include "cli/commands/commands.h"
#include "doc/edit.h"
#include "go/time.h"
#include "report/output.h"
#include "schema/names.h"
#include "server/server.h"

namespace portcullis::cli {
namespace {

bool ReadDuration(const char* name, const std::string& text, std::chrono::milliseconds* out) {
  constexpr std::int64_t kNanosPerMilli = 1'000'000;
  std::int64_t nanoseconds = 0;
  if (go::ParseGoDuration(text, nanoseconds) && nanoseconds >= 0) {
    *out = std::chrono::milliseconds(nanoseconds / kNanosPerMilli);
    return true;
  }
  report::PrintLine(
      "error: " + std::string(name) + " " + text + ": a duration is expected, such as 500ms or 10s",
      stderr);
  return false;
}

bool ReadFilter(const ServeArgs& given, webhooks::RequestFilter* out) {
  if (!webhooks::RequestFilter::IsWellFormed(given.resource_filters)) {
    std::fputs("error: --resource-filters: expected entries of the form [kind,namespace,name]\n",
               stderr);
    return false;
  }
  doc::MapBuilder settings;
  settings.Set("resourceFilters", doc::Value::String(given.resource_filters));
  settings.Set("excludeUsernames", doc::Value::String(given.exclude_usernames));
  settings.Set("excludeGroups", doc::Value::String(given.exclude_groups));
  settings.Set("excludeRoles", doc::Value::String(given.exclude_roles));
  settings.Set("excludeClusterRoles", doc::Value::String(given.exclude_cluster_roles));
  base::Arena arena;
  out->Add(settings.Build(arena));
  return true;
}

bool ReadKyvernoConfig(const std::string& given, server::ServerOptions& options) {
  const std::size_t slash = given.find('/');
  options.kyverno_config_namespace = given.substr(0, slash);
  options.kyverno_config_name = slash == std::string::npos ? "" : given.substr(slash + 1);
  if (schema::IsDns1123Label(options.kyverno_config_namespace) &&
      schema::IsDns1123Subdomain(options.kyverno_config_name))
    return true;
  report::PrintLine("error: --kyverno-config: expected NAMESPACE/NAME, got \"" + given + "\"",
                    stderr);
  return false;
}

bool ReadControllers(const ServeArgs& given, server::ServerOptions& options) {
  const auto fail = [](const std::string& text) {
    report::PrintLine("error: " + text, stderr);
    return false;
  };
  const auto selection = controllers::Selection::Parse(given.controllers);
  if (!selection.ok()) return fail("--controllers: " + selection.error().message);
  options.controllers = *selection;
  options.tuning = given.tuning;
  if (given.observe && !given.controllers.empty())
    return fail("--observe changes nothing in the cluster, so it cannot run --controllers");
  if (!given.controllers.empty() && given.service.empty())
    return fail("--controllers requires --register, which names their namespace and Lease");
  if (const std::string& ns = given.tuning.update_requests_from; !ns.empty()) {
    if (!schema::IsDns1123Label(ns)) return fail("--update-requests-from: not a namespace: " + ns);
    if (!selection->has_triggers())
      return fail("--update-requests-from requires the generate or mutate-existing controller");
  }
  if (given.controllers_role != "both") {
    if (given.controllers.empty()) return fail("--controllers-role requires --controllers");
    options.controllers.role = given.controllers_role == "worker" ? controllers::Role::kWorker
                                                                  : controllers::Role::kWebhook;
  }
  if (!ReadDuration("--resync-interval", given.resync_interval, &options.tuning.resync) ||
      !ReadDuration("--deletion-grace-period", given.deletion_grace_period,
                    &options.tuning.deletion_grace))
    return false;
  return options.tuning.resync >= std::chrono::seconds(1) || fail("--resync-interval: at least 1s");
}

webhooks::LabelProtection LabelProtectionFor(const server::ServerOptions& options,
                                             const std::string& own_namespace) {
  webhooks::LabelProtection out;
  out.trusted_namespaces.insert(own_namespace);
  // In a cluster that never had Kyverno, a tenant could create a namespace of that name.
  if (options.kyverno_compat) out.trusted_namespaces.insert(options.kyverno_namespace);
  if (!options.tuning.controllers_account.empty())
    out.trusted_users.insert(options.tuning.controllers_account);
  return out;
}

}  // namespace

int RunServe(const Args& args) {
  const ServeArgs& given = args.serve;
  server::ServerOptions options;
  if (!ReadFilter(given, &options.filter) ||
      !ReadDuration("--client-timeout", given.client_timeout, &options.client_timeout) ||
      !ReadDuration("--max-wait", given.max_wait, &options.max_wait) ||
      !ReadDuration("--shutdown-delay", given.shutdown_delay, &options.shutdown_delay)) {
    return kExitInput;
  }
  if (given.certificate.empty() != given.key.empty()) {
    std::fputs("error: --cert and --key must be used together\n", stderr);
    return kExitInput;
  }
  if (args.policies.empty() && args.kubeconfig.empty() && !given.in_cluster) {
    std::fputs("error: no policies: pass --policies, --kubeconfig or --in-cluster\n", stderr);
    return kExitInput;
  }
  for (const auto& [flag, is_given] : {std::pair{"--look-up", !given.look_ups.empty()},
                                       std::pair{"--cached-look-ups", given.cached_look_ups},
                                       std::pair{"--secret-parameters", given.secret_parameters},
                                       std::pair{"--kyverno-compat", args.kyverno_compat}}) {
    if (!is_given || !args.kubeconfig.empty() || given.in_cluster) continue;
    std::fprintf(stderr, "error: %s requires --kubeconfig or --in-cluster\n", flag);
    return kExitInput;
  }
  if (given.memory_limit != 0 && given.memory_limit < (std::size_t{32} << 20)) {
    std::fputs("error: --memory-limit: at least 32MiB\n", stderr);
    return kExitInput;
  }
  if (!args.context.empty() && args.kubeconfig.empty()) {
    std::fputs("error: --context requires --kubeconfig\n", stderr);
    return kExitInput;
  }
  if (!ReadControllers(given, options)) return kExitInput;
  if (!given.service.empty()) {
    if (!webhooks::ReadService(given.service, options.service.emplace())) {
      std::fputs("error: --register: NAMESPACE/NAME or NAMESPACE/NAME:PORT is expected\n", stderr);
      return kExitInput;
    }
    options.service->name = options.service->service_name;
    options.service->excluded_namespaces = args.excluded_namespaces;
    options.service->checks_policies = true;
    // As in the chart, until the API server has told the real name.
    options.service->account = "system:serviceaccount:" + options.service->service_namespace + ":" +
                               options.service->service_name;
    options.service->checks_ttl = options.controllers.ttl;
    options.service->generates_native = options.controllers.native_policies;
    options.service->kyverno_names = args.kyverno_compat;
  }
  if (!given.webhook_owner.empty() && given.service.empty()) {
    std::fputs("error: --webhook-owner requires --register\n", stderr);
    return kExitInput;
  }
  options.webhook_owner = given.webhook_owner;
  std::chrono::milliseconds life;
  if (!ReadDuration("--certificate-life", given.certificate_life, &life)) return kExitInput;
  options.certificate_life = std::chrono::duration_cast<std::chrono::seconds>(life);
  if (options.certificate_life < std::chrono::seconds(3)) {
    std::fputs("error: --certificate-life: at least 3s\n", stderr);
    return kExitInput;
  }
  if (!given.key_rotation.empty()) {
    std::chrono::milliseconds rotation;
    if (!ReadDuration("--key-rotation", given.key_rotation, &rotation)) return kExitInput;
    if (rotation < std::chrono::seconds(1)) {
      std::fputs("error: --key-rotation: at least 1s\n", stderr);
      return kExitInput;
    }
    options.key_rotation = std::chrono::duration_cast<std::chrono::seconds>(rotation);
  }
  options.authority_file = args.ca_bundle;
  options.policies = args.policies;
  options.kubeconfig = args.kubeconfig;
  options.context = args.context;
  options.in_cluster = given.in_cluster;
  options.look_ups = given.look_ups;
  options.registry = given.registry;
  if (options.service && options.registry.secret_namespace.empty())
    options.registry.secret_namespace = options.service->service_namespace;
  options.cached_look_ups = given.cached_look_ups;
  options.secret_parameters = given.secret_parameters;
  options.kyverno_compat = args.kyverno_compat;
  options.stops_predicting = given.predicts_kyverno == "false";
  if (!ReadKyvernoConfig(args.kyverno_config, options)) return kExitInput;
  options.kyverno_namespace =
      given.kyverno_namespace.empty() ? options.kyverno_config_namespace : given.kyverno_namespace;
  if (!schema::IsDns1123Label(options.kyverno_namespace)) {
    report::PrintLine("error: --kyverno-namespace: not a namespace: " + options.kyverno_namespace,
                      stderr);
    return kExitInput;
  }
  if (options.service && options.controllers.generate && given.tuning.protects_generation_labels)
    options.service->label_protection =
        LabelProtectionFor(options, options.service->service_namespace);
  options.memory_limit = given.memory_limit;
  options.native = given.native == "evaluate";
  options.exception_namespaces = args.exception_namespaces;
  options.self_service_exceptions = args.self_service_exceptions;
  options.ignore_failures = given.ignore_failures;
  options.observe = given.observe;
  options.listen = given.listen;
  options.certificate_file = given.certificate;
  options.key_file = given.key;
  options.own_certificate_file = given.write_certificate;
  // The controllers' own Pod answers no review, whoever sends it.
  if (options.controllers.role != controllers::Role::kWorker)
    options.client_authority_file = given.client_ca;
  options.client_name = given.client_name;
  options.tuning.authenticates_reviews = !options.client_authority_file.empty();
  options.threads = given.threads;
  options.max_body = given.max_body;
  options.max_connections = given.max_connections;
  const bool is_text =
      given.log_format == "text" || (given.log_format.empty() && isatty(STDERR_FILENO) == 1);
  options.log_format = is_text ? telemetry::LogFormat::kText : telemetry::LogFormat::kJson;
  const base::Result<void> served = server::Serve(options);
  if (served.ok()) return kExitClean;
  report::PrintText("error: " + served.error().message + "\n", stderr);
  return kExitInput;
}

}  // namespace portcullis::cli
