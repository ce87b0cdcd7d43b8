// Declares the commands that go with the server: `review`, `webhooks`, `triggers` and `crds`.

#include "cli/commands/commands.h"
#include "cli/declarations/declarations.h"
#include "cli/declarations/shared_flags.h"

namespace portcullis::cli {
namespace {

constexpr const char* kConfigurationsHelp =
    "MutatingWebhookConfigurations and ValidatingWebhookConfigurations: files, directories, globs "
    "or -. They may hold a whole rendered chart";
constexpr std::string_view kCallFails = "invalid usage, or a call to the cluster fails";

void AddServiceFlag(FlagGroup flags, Args& args) {
  flags.Add("--service NAMESPACE/NAME", &args.service, "webhook Service");
}

void DeclareWebhooksRoute(Command& webhooks, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command = webhooks.Add(
      {.name = "route",
       .summary = "Show which webhooks a request calls, in order, including reinvocations",
       .run = RunWebhooksRoute,
       .statuses = {"success, even if a request would be denied", "", "invalid usage or input",
                    "there are no requests or no configurations"},
       .examples = {"portcullis webhooks route webhooks.yaml -r pod.yaml",
                    "portcullis webhooks route webhooks.yaml --requests deploy/ --down"},
       .common = {"--requests", "--answers", "--down", "--namespaces", "--crd", "--userinfo",
                  "--output"}});
  const FlagGroup flags = command.Group();
  flags.Add("configurations", &args.webhooks.configurations, kConfigurationsHelp).Required();
  flags
      .Add("-r,--requests,--request PATH...", &args.requests,
           "request files: manifests, AdmissionReviews, or a list of {id, operation, resource, "
           "namespace, name}")
      .Required();
  flags.Add("--answers FILE", &args.webhooks.answers,
            "file of mock responses by webhook name (default: every webhook allows the request, "
            "and mutating ones change the object)");
  flags.Add("--down", &args.webhooks.show_down,
            "show what happens when each webhook is unavailable");
  flags.Add("--namespaces PATH...", &args.namespaces, "Namespace objects, for namespaceSelectors");
  AddCrds(flags, args);
  AddUserInfo(flags, args);
  flags.Add("--allow-empty", &args.allow_empty, "succeed when there are no requests");
  AddKubernetesVersion(command, args);
  AddOutput(command, parsed);
}

void DeclareWebhooksCheck(Command& webhooks, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command = webhooks.Add(
      {.name = "check",
       .summary = "Find webhooks that can lock up a cluster, slow it down or never match",
       .run = RunWebhooksCheck,
       .statuses = {"no risks", "a webhook is a risk, or a warning fails --strict",
                    "invalid usage, or the API server would reject a configuration",
                    "there are no configurations"},
       .examples = {"portcullis webhooks check webhooks.yaml --strict",
                    "portcullis webhooks check webhooks.yaml --policies policies/ -r deploy/"}});
  const FlagGroup flags = command.Group();
  flags.Add("configurations", &args.webhooks.configurations, kConfigurationsHelp).Required();
  flags.Add("--strict", &args.strict, "treat warnings as errors");
  AddNow(flags, args, "time for certificate checks");
  AddCrds(flags, args);
  flags.Add("-r,--resource,--resources PATH...", &args.resources,
            "manifests for the idempotence check of --policies");
  flags.Add("--policies PATH...", &args.policies, "mutating policies to check for idempotence")
      .Needs("--resource");
  AddExceptionTrust(flags, args);
  flags.Add("--allow-empty", &args.allow_empty, "succeed when there are no configurations");
  AddKubernetesVersion(command, args);
  AddOutput(command, parsed, {"text", "json", "yaml", "sarif", "github", "gitlab"});
}

void DeclareWebhooksGenerate(Command& webhooks, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command = webhooks.Add(
      {.name = "generate",
       .summary = "Write the narrowest webhook configurations for a set of policies",
       .run = RunWebhooksGenerate,
       .statuses = {"success", "", "invalid usage or input", "no policy needs a webhook"},
       .examples = {"portcullis webhooks generate policies/ --ca-bundle ca.crt",
                    "portcullis webhooks generate policies/ --url https://policy.example.com"}});
  const FlagGroup flags = command.Group();
  flags.Add("policies", &args.policies, kPathsHelp).Required();
  AddCrds(flags, args);
  AddExceptionTrust(flags, args);
  flags.Add("--name NAME", &args.webhooks.configuration_name, "name of the configurations");
  flags.Add("--service NAMESPACE/NAME[:PORT]", &args.service, "webhook Service");
  flags.Add("--url URL", &args.webhooks.url, "webhook URL, instead of a Service");
  flags.Add("--ca-bundle FILE", &args.ca_bundle,
            "PEM file with the CA of the webhook's certificate");
  flags.Add("--exclude-namespaces NAMESPACE...", &args.excluded_namespaces,
            "additional namespaces to exclude (kube-system, kube-node-lease and the Service's "
            "namespace are always excluded)");
  flags.Add("--timeout SECONDS", &args.webhooks.timeout_seconds, "webhook timeout").Range(1, 30);
  flags.Add("--allow-empty", &args.allow_empty, "succeed when there are no policies");
  AddOutput(command, parsed);
}

void DeclareWebhooksRemove(Command& webhooks, Args& args) {
  Command& command = webhooks.Add(
      {.name = "remove",
       .summary = "Delete the cluster objects created by `serve --register`",
       .run = RunWebhooksRemove,
       .statuses = {"success", "", kCallFails},
       .examples = {"portcullis webhooks remove --kubeconfig ~/.kube/config",
                    "portcullis webhooks remove --in-cluster --service policy/portcullis"}});
  const FlagGroup flags = command.Group();
  AddServiceFlag(flags, args);
  flags.Add("--kubeconfig FILE", &args.kubeconfig, "kubeconfig file");
  flags.Add("--context NAME", &args.context, "kubeconfig context (default: the current one)")
      .Needs("--kubeconfig");
  flags.Add("--in-cluster", &args.serve.in_cluster, "use the Pod's service account")
      .Excludes({"--kubeconfig"});
}

}  // namespace

void DeclareReview(Command& program, Parsed& parsed) {
  Args& args = parsed.args;
  Command& command =
      program.Add({.name = "review",
                   .summary = "Answer AdmissionReviews offline, as the webhook would",
                   .run = RunReview,
                   .statuses = {"all requests are allowed", "a request is denied",
                                "invalid usage, policy or review", "no policy matched a request"},
                   .examples = {"portcullis review policies/ --request review.json",
                                "portcullis review policies/ -r pod.yaml --endpoint /admit/mutate"},
                   .common = {"--request", "--resource", "--endpoint", "--exception", "--userinfo",
                              "--operation", "--output"}});
  const FlagGroup inputs = command.Group(kInputsGroup);
  inputs.Add("policies", &args.policies, kPathsHelp).Required();
  inputs.Add("--request,--requests PATH...", &args.requests,
             "AdmissionReview files, or - for standard input");
  AddEvaluation(command, parsed);
  AddExceptionTrust(inputs, args);
  command.Group(kRequestsGroup)
      .Add("--endpoint PATH", &args.endpoint,
           "webhook path: /admit/validate, /admit/mutate or a Kyverno path (default: /admit, which "
           "runs both phases)");
  command.Group().Add("--allow-empty", &args.allow_empty, "succeed when no policy matches");
  AddOutput(command, parsed, {"json", "yaml"});
  command.finish = [&] { args.evaluation.needs_bindings = true; };
}

void DeclareWebhooks(Command& program, Parsed& parsed) {
  Command& webhooks = program.Add(
      {.name = "webhooks", .summary = "Generate, check and simulate webhook configurations"});
  DeclareWebhooksRoute(webhooks, parsed);
  DeclareWebhooksCheck(webhooks, parsed);
  DeclareWebhooksGenerate(webhooks, parsed);
  DeclareWebhooksRemove(webhooks, parsed.args);
}

void DeclareTriggers(Command& program, Parsed& parsed) {
  Command& triggers =
      program.Add({.name = "triggers",
                   .summary = "List and retry the work of generate and mutate-existing rules"});
  Command& list = triggers.Add(
      {.name = "list",
       .summary = "List the pending and failed work of generate and mutate-existing rules, and "
                  "generated objects whose trigger is unknown or that will be deleted",
       .run = RunTriggersList,
       .statuses = {"no trigger has failed", "a trigger has failed", kCallFails},
       .examples = {"portcullis triggers list",
                    "portcullis triggers list --context prod -o json"}});
  Command& retry =
      triggers.Add({.name = "retry",
                    .summary = "Have all failed triggers tried again now",
                    .run = RunTriggersRetry,
                    .statuses = {"success", "", kCallFails},
                    .examples = {"portcullis triggers retry",
                                 "portcullis triggers retry --service policy/portcullis"}});
  for (Command* command : {&list, &retry}) {
    AddServiceFlag(command->Group(), parsed.args);
    AddKubeconfig(command->Group(), parsed.args);
  }
  AddOutput(list, parsed);
}

void DeclareCrds(Command& program, Parsed& parsed) {
  Command& command = program.Add(
      {.name = "crds",
       .summary = "Print the CRDs of the Kyverno policy kinds",
       .run = RunCrds,
       .statuses = kPlainStatuses,
       .examples = {"portcullis crds | kubectl create -f -", "portcullis crds -o json"}});
  AddOutput(command, parsed, {"yaml", "json"});
}

}  // namespace portcullis::cli
