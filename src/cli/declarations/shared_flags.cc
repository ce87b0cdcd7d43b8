// Declares the flags that several commands share, such as -o, --crd and --kubernetes-version. Key()
// gives a flag a key in portcullis.yaml, and From() says whether the old side of `diff --since`
// takes its value from the old Git revision.

#include "cli/declarations/shared_flags.h"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "base/join.h"
#include "go/unix_time.h"
#include "pipeline/inputs/pod_security.h"
#include "project/config/config.h"
#include "report/results.h"
#include "schema/kubernetes_version.h"
#include "schema/names.h"

namespace portcullis::cli {

std::string PodSecurityProblem(const std::string& word) {
  const auto question = pipeline::ParsePodSecurity(word);
  return question.ok() ? std::string() : question.error().message;
}

std::string NamespaceProblem(const std::string& word) {
  return schema::IsDns1123Label(word) ? "" : "expected the name of a namespace";
}

std::string TimeProblem(const std::string& word) {
  if (word.empty() || go::ParseUnixNanoseconds(word)) return {};
  return "\"" + word + "\" is not an RFC 3339 time such as 2026-01-31T12:00:00Z";
}

void WarnOfFormatAsPath(const std::string& path, const char* what) {
  if (!report::IsFormat(path)) return;
  std::fprintf(stderr,
               "warning: -o %s names a %s here, not a format; write ./%s if you mean that\n",
               path.c_str(), what, path.c_str());
}

void AddOutput(Command& command, Parsed& parsed, std::vector<std::string> formats,
               std::string_view more, std::string_view names) {
  std::string& color = parsed.args.color;
  const FlagGroup results = command.Group(kResultsGroup);
  results.Add(std::string(names) + " FORMAT", &parsed.outputs, base::JoinOr(formats).append(more))
      .Key("output", ConfigType::kOutputs, "Output format.");
  results.Add("--color auto|always|never", &color, "when to use colours");
  command.Group(kKyvernoGroup)
      .Add(
          "--remove-color", [&color] { color = color == "auto" ? "never" : color; },
          "same as --color=never");
  command.formats = std::move(formats);
}

void AddKubernetesVersion(Command& command, Args& args, std::string_view group) {
  const auto set = [&args](const std::string& word) {
    args.kubernetes = schema::ParseKubernetesVersion(word).value_or(0);
  };
  command.Group(group)
      .Add("--kubernetes-version VERSION", set,
           "version of the target cluster, such as 1.34 (default: the newest known)")
      .Check(project::KubernetesVersionProblem)
      .Key("kubernetesVersion", ConfigType::kText,
           "Version of the target cluster, in quotes, such as \"1.34\".")
      .PerEnvironment()
      .From(Origin::kRevision);
  command.config = std::max(command.config, ConfigUse::kVersion);
}

void AddCrds(FlagGroup group, Args& args) {
  group
      .AddInput("--crd,--crd-path,--crd-paths PATH...", args, MemberOf<&Options::crds>,
                "CustomResourceDefinitions")
      .Key("crds", ConfigType::kPaths, "CustomResourceDefinitions.")
      .PerEnvironment()
      .From(Origin::kRevisionInSearch)
      .Clonable();
}

void AddExceptions(FlagGroup group, Args& args) {
  group
      .AddInput("-e,--exception,--exceptions PATH...", args, MemberOf<&Options::exceptions>,
                "files and directories of PolicyExceptions")
      .Key("exceptions", ConfigType::kPaths, "Files and directories of PolicyExceptions.")
      .PerEnvironment()
      .From(Origin::kRevisionInSearch)
      .Clonable();
}

void AddBaselineFile(FlagGroup group, Args& args) {
  group
      .AddInput("--baseline FILE", args,
                MemberOf<&Options::apply, &pipeline::ApplyOptions::baseline>,
                "file of known findings, unchecked inputs and warnings")
      .Key("baseline", ConfigType::kPath, "File of known findings to suppress.");
  group.Add("--update-baseline", &args.apply.update_baseline,
            "record current problems in the baseline");
}

void AddUserInfo(FlagGroup group, Args& args) {
  group
      .AddInput("-u,--userinfo FILE", args, MemberOf<&Options::userinfo>,
                "UserInfo file that describes the requesting user")
      .Key("userInfo", ConfigType::kPath, "A UserInfo file that describes the requesting user.")
      .From(Origin::kRevision);
}

void AddSelfService(FlagGroup group, Args& args) {
  group
      .Add("--self-service-exceptions", &args.self_service_exceptions,
           "let a PolicyException outside --exception-namespace exempt objects in its own "
           "namespace from policies annotated with portcullis/self-service-exceptions")
      .From(Origin::kRevisionInSearch);
}

void AddExceptionTrust(FlagGroup group, Args& args, std::string_view more) {
  group
      .Add("--exception-namespace NAMESPACE...", &args.exception_namespaces,
           "namespaces whose PolicyExceptions apply: * for all, or '' for none" + std::string(more))
      .Key("exceptionNamespaces", ConfigType::kTexts,
           "Namespaces whose PolicyExceptions apply, as on the server (default: all).")
      .From(Origin::kRevisionInSearch);
  AddSelfService(group, args);
}

void AddDefaultNamespace(FlagGroup group, Args& args) {
  group
      .Add("--default-namespace NAMESPACE", &args.default_namespace,
           "namespace of objects that name none, such as that of a Helm release")
      .Check(NamespaceProblem)
      .Key("defaultNamespace", ConfigType::kText, "Namespace of objects that name none.")
      .PerEnvironment()
      .From(Origin::kRevision);
}

void AddNow(FlagGroup group, Args& args, const std::string& purpose) {
  group.Add("--now TIME", &args.now, purpose + ", such as 2026-01-31T12:00:00Z").Check(TimeProblem);
}

void AddShowSecrets(FlagGroup group, Args& args) {
  group.Add("--show-secrets", &args.show_secrets,
            "show Secret values instead of ***. docs/output.md lists where they appear even "
            "without this flag");
}

void AddThreads(FlagGroup group, Args& args) {
  group.Add("--threads N", &args.threads, "number of worker threads (default: one per CPU)")
      .Range(1, 256);
}

void AddPodSecurity(Command& command, Args& args, std::string_view more) {
  command.Group(kInputsGroup)
      .Add("--pss LEVEL", &args.pss,
           "check the Pod Security Standards: baseline or restricted" + std::string(more) +
               ". A version may follow, as in restricted:v1.30")
      .Check(PodSecurityProblem)
      .Key("pss", ConfigType::kText,
           "Also check the Pod Security Standards: baseline or restricted, optionally with a "
           "version (restricted:v1.30).")
      .From(Origin::kRevisionInSearch);
}

void AddRegistryAccess(FlagGroup flags, registry::Options& options) {
  flags.Add("--registry", &options.enabled, "contact image registries");
  flags.Add("--registry-hosts HOST...", &options.hosts,
            "the only hosts that may be contacted for images and bundles (default: "
            "$PORTCULLIS_REGISTRY_HOSTS, or any)");
  flags.Add("--registry-ca FILE...", &options.ca_files, "PEM files with additional CAs");
  flags.Add("--allow-insecure-registry", &options.allow_insecure, "fall back to plain HTTP");
  flags.Add("--registry-providers NAME...", &options.providers, "cloud identities to log in with")
      .OneOf({"default", "amazon", "azure", "github", "google"});
}

void AddRegistry(Command& command, registry::Options& options) {
  const FlagGroup flags = command.Group(kRegistryGroup);
  AddRegistryAccess(flags, options);
  flags.Add("--image-pull-secrets NAME...", &options.pull_secrets,
            "pull secrets for all policies, as [NAMESPACE/]NAME");
  flags.Add("--secret-namespace NAMESPACE", &options.secret_namespace,
            "namespace of Secrets that are named without one");
  flags.Add("--trusted-root FILE", &options.trusted_root,
            "Sigstore trusted_root.json to use instead of TUF");
  flags.Add("--tuf-mirror URL", &options.tuf_mirror, "URL of the TUF repository");
  flags.Add("--tuf-root FILE", &options.tuf_root, "initial root.json of the TUF repository");
  flags.Add("--allow-kms ADDRESS...", &options.kms_keys,
            "KMS keys that policies may use, such as hashivault://ci");
  flags.Add("--allow-http HOST...", &options.http_hosts,
            "hosts that apiCall.service and CEL http may call");
  flags.Add("--allow-http-in-namespaced-policies,--allowHTTPInNamespacedPolicies",
            &options.http_in_namespaced_policies, "let namespaced policies call those hosts too");
}

void AddGit(Command& command, Args& args) {
  const FlagGroup flags = command.Group(kProjectGroup);
  flags.Add("-b,--git-branch NAME", &args.git.branch, "branch or tag to clone for git URLs");
  flags.Add("--username NAME", &args.git.username, "user name for git URLs over HTTP");
  flags.Add("--password PASSWORD", &args.git.password, "password or token for git URLs over HTTP");
}

void AddSearch(Command& command, Args& args) {
  const auto is_assignment = [](const std::string& word) {
    return !word.contains('=') || word.starts_with('=') ? "expected KEY=VALUE" : "";
  };
  project::SearchOptions& search = args.search;
  search.gitops = true;
  command.Group(kResultsGroup)
      .Add("-v,--verbose", &args.verbose, "list every diagnostic and skipped file");
  const FlagGroup flags = command.Group(kProjectGroup);
  flags.Add("--exclude PATTERN...", &search.excludes, "paths to skip, in gitignore syntax")
      .Key("exclude", ConfigType::kTexts, "Paths to skip, in gitignore syntax.")
      .From(Origin::kRevisionInSearch);
  flags
      .Add(
          "--no-gitignore", [&search] { search.gitignore = false; },
          "include files that git ignores")
      .Key("gitignore", ConfigType::kOff, "Skip files that git ignores (default true).")
      .From(Origin::kRevisionInSearch);
  flags
      .Add("--render", &search.render, "render charts and kustomizations. It runs helm and kubectl")
      .Key("render", ConfigType::kOn,
           "Render charts and kustomizations with helm and kubectl (default false).");
  flags.Add("--fetch-charts", &search.fetch_charts,
            "with --render: download remote charts, chart dependencies and the remote resources of "
            "kustomizations");
  flags.Add(
      "--no-cache", [&search] { search.cache = false; },
      "do not use or store cached builds, charts and schemas");
  flags
      .AddInput("--helm-values FILE...", args,
                MemberOf<&Options::search, &project::SearchOptions::helm_values>,
                "with --render: values files for charts that neither Flux nor Argo CD installs")
      .Key("helmValues", ConfigType::kPaths, "Values files for rendered charts.")
      .PerEnvironment()
      .From(Origin::kRevisionInSearch);
  flags
      .Add("--helm-set KEY=VALUE", &search.helm_set,
           "with --render: a value for those charts (repeatable)")
      .Check(is_assignment)
      .Key("helmSet", ConfigType::kMap, "Single values for rendered charts.")
      .PerEnvironment()
      .From(Origin::kRevisionInSearch);
  flags.Add("--kustomize-flag FLAG", &search.kustomize_flags,
            "with --render: a build flag, as in --kustomize-flag=--enable-helm (repeatable)");
  flags
      .Add("--flux-var NAME=VALUE", &search.flux_variables,
           "value of a Flux ${NAME} variable (repeatable)")
      .Check(is_assignment)
      .Key("fluxVariables", ConfigType::kMap, "Values of Flux variables; they override postBuild.")
      .PerEnvironment()
      .From(Origin::kRevisionInSearch);
  AddGit(command, args);
}

Flag& AddPolicies(FlagGroup group, Args& args, std::string help) {
  return group.AddInput("policies", args, MemberOf<&Options::policies>, std::move(help))
      .Key("policies", ConfigType::kPaths, "Policies and bindings: files, directories or globs.")
      .PerEnvironment()
      .From(Origin::kRevisionInSearch)
      .Clonable();
}

Flag& AddValidate(FlagGroup group, Parsed& parsed, std::string help) {
  return group.Add("--validate warn|strict|off", &parsed.validate, std::move(help))
      .Key("validate", ConfigType::kText,
           "What to do about objects that the API server would reject (warn).")
      .From(Origin::kRevision);
}

Flag& AddServerSide(FlagGroup group, Args& args) {
  return group
      .Add("--server-side", &args.apply.server_side,
           "reject repeated list entries, as server-side apply does (implied for Flux)")
      .Key("serverSide", ConfigType::kOn,
           "Reject repeated list entries, as server-side apply does (default false).")
      .From(Origin::kRevision);
}

Flag& AddSchemas(FlagGroup group, Args& args, std::string help) {
  return group.Add("--schemas LOCATION", &args.apply.schemas, std::move(help))
      .Key("schemas", ConfigType::kPaths, "JSON Schemas for kinds without a CRD.");
}

Flag& AddCheckPods(FlagGroup group, Args& args, std::string help) {
  return group.Add("--check-pods", &args.check_pods, std::move(help))
      .Key("checkPods", ConfigType::kOn,
           "Fail a workload whose Pods would be rejected (default false).")
      .From(Origin::kRevision);
}

void AddEvaluation(Command& command, Parsed& parsed) {
  Args& args = parsed.args;
  const FlagGroup inputs = command.Group(kInputsGroup);
  inputs
      .AddInput("-r,--resource,--resources PATH...", args, MemberOf<&Options::resources>,
                "manifests: files, directories, globs, or - for standard input")
      .Key("resources", ConfigType::kPaths, "Manifests: files, directories or globs.")
      .PerEnvironment()
      .From(Origin::kRevisionInSearch)
      .Clonable();
  inputs
      .AddInput("--parameter-resource,--params PATH...", args, MemberOf<&Options::params>,
                "parameter objects for a binding's paramRef")
      .Key("params", ConfigType::kPaths, "Parameter objects for a binding's paramRef.")
      .PerEnvironment()
      .From(Origin::kRevisionInSearch);
  inputs
      .AddInput("--target-resource,--target-resources PATH...", args, MemberOf<&Options::targets>,
                "targets of mutate-existing policies")
      .Key("targetResources", ConfigType::kPaths, "Targets of mutate-existing policies.")
      .From(Origin::kRevisionInSearch);
  AddCrds(inputs, args);
  AddExceptions(inputs, args);
  inputs
      .Add("--exceptions-within-resources,--exceptions-with-resources",
           &args.exceptions_within_resources,
           "also apply PolicyExceptions found among the resources")
      .From(Origin::kRevisionInSearch);
  inputs
      .AddInput("--namespaces PATH...", args, MemberOf<&Options::namespaces>,
                "additional Namespace objects, used only for lookups")
      .Key("namespaces", ConfigType::kPaths, "Namespace objects, used only for lookups.")
      .PerEnvironment()
      .From(Origin::kRevisionInSearch);
  inputs
      .AddInput("--context-file PATH...", args, MemberOf<&Options::context_files>,
                "Context and ClusterResource files with additional data for Kyverno lookups")
      .Key("contextFiles", ConfigType::kPaths,
           "Context and ClusterResource files for Kyverno lookups.")
      .PerEnvironment()
      .From(Origin::kRevisionInSearch);

  const FlagGroup requests = command.Group(kRequestsGroup);
  requests
      .AddInput("-f,--values-file FILE", args, MemberOf<&Options::values_file>,
                "Values file: namespaces, subresources, request.operation")
      .Key("valuesFile", ConfigType::kPath, "A Kyverno Values file.")
      .PerEnvironment()
      .From(Origin::kRevision);
  requests.Add("-s,--set KEY=VALUE...", &args.set_values, "global values")
      .Key("values", ConfigType::kMap, "Global values, such as request.operation.")
      .PerEnvironment()
      .From(Origin::kRevision);
  AddUserInfo(requests, args);
  requests
      .Add("--authorizer allow|deny|no-opinion", &args.authorizer,
           "fixed result for authorizer checks (default: evaluate the RBAC objects in the inputs)")
      .Key("authorizer", ConfigType::kText,
           "Fixed result for authorizer checks (default: evaluate the RBAC objects).")
      .From(Origin::kRevisionInSearch);
  AddNow(requests, args);
  requests
      .Add("--operation CREATE|UPDATE|DELETE|CONNECT", &args.operation, "operation of the requests")
      .Key("operation", ConfigType::kText, "Request operation (default CREATE).")
      .From(Origin::kRevision);
  requests
      .AddInput("--old PATH", args, MemberOf<&Options::old_file>,
                "old objects of an UPDATE, paired by kind and name")
      .From(Origin::kRevision);
  AddDefaultNamespace(requests, args);
  requests.Add("--defaulting on|off", &parsed.defaulting, "apply API server defaults to resources")
      .Key("defaulting", ConfigType::kOff, "Apply API server defaults to resources (default true).")
      .From(Origin::kRevision);
  AddKubernetesVersion(command, args, kRequestsGroup);

  command.Group(kKyvernoGroup)
      .Add("--exceptions-within-policies", &parsed.ignored_flag,
           "ignored: PolicyExceptions among the policies always apply");
  AddShowSecrets(command.Group(kResultsGroup), args);
  AddSearch(command, args);
  AddRegistry(command, args.registry);
}

void AddConfig(Command& command, Parsed& parsed, ConfigUse use) {
  const FlagGroup flags = command.Group(kProjectGroup);
  flags.Add("--config FILE", &parsed.config,
            "configuration file (default: the nearest portcullis.yaml, up to the repository root)");
  flags.Add("--no-config", &parsed.no_config, "ignore portcullis.yaml");
  command.config = use;
}

void AddKubeconfig(FlagGroup group, Args& args, std::string_view needs) {
  group
      .Add("--kubeconfig FILE", &args.kubeconfig,
           "kubeconfig file (default: $KUBECONFIG, ~/.kube/config, or the Pod's service account)")
      .Needs(needs);
  group.Add("--context NAME", &args.context, "kubeconfig context (default: the current one)")
      .Needs(needs);
}

void AddClusterSelection(Command& command, Args& args) {
  const FlagGroup flags = command.Group(kClusterGroup);
  AddKubeconfig(flags, args);
  flags.Add("-n,--namespace NAMESPACE...", &args.scan.namespaces,
            "read only the objects in these namespaces");
  flags.Add("--cluster-wide-resources", &args.scan.cluster_scoped_only,
            "read only cluster-scoped objects");
  flags.Add("--cluster-policies", &args.scan.cluster_policies,
            "evaluate the cluster's policies in addition to local ones or --pss");
  AddExceptionTrust(
      command.Group(kInputsGroup), args,
      ". By default, exceptions in files apply to all policies, and those in a cluster only to its "
      "policies. --generate-exceptions uses the first namespace listed");
  flags.Add("--page-size,--batch-size N", &args.scan.page_size, "objects per list request")
      .Range(1, 1'000'000)
      .TakeLast();
}

void FinishClusterSelection(Parsed& parsed) {
  Args& args = parsed.args;
  args.scan.cluster_policies =
      args.scan.cluster_policies || (args.policies.empty() && args.pss.empty());
  std::erase(args.scan.namespaces, "");
  if (args.scan.cluster_scoped_only && !args.scan.namespaces.empty())
    parsed.refused = "--cluster-wide-resources cannot be combined with --namespace";
}

void AddClusterFlag(Command& command, Args& args) {
  command.Group(kClusterGroup)
      .Add("-c,--cluster", &args.scan.enabled,
           "evaluate the objects of a cluster; -r then selects them by name");
  AddClusterSelection(command, args);
}

void FinishClusterFlag(const Command& command, Parsed& parsed) {
  Args& args = parsed.args;
  if (!args.scan.enabled) {
    const std::string reason = " needs a cluster: add --cluster";
    if (!args.apply.from_cluster) command.Refuse({"--kubeconfig", "--context"}, reason, parsed);
    command.Refuse({"--namespace", "--cluster-policies"}, reason, parsed);
    if (args.scan.cluster_scoped_only) parsed.refused = "--cluster-wide-resources" + reason;
    return;
  }
  command.Refuse({"--fix", "--post-renderer", "--changed-since", "--old-resource", "--old",
                  "--json", "--http-payload", "--envoy-payload", "--params", "--namespaces",
                  "--target-resource", "--context-file", "--authorizer", "--validate", "--config",
                  "--schemas", "--from-cluster", "--default-namespace"},
                 " cannot be combined with --cluster", parsed);
  args.scan.as_admission = true;
  args.scan.names = std::exchange(args.resources, {});
  FinishClusterSelection(parsed);
}

}  // namespace portcullis::cli
