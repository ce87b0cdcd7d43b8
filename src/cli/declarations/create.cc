// Declares `create`. Its flags have the same names as in `kyverno create`.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/commands/commands.h"
#include "cli/declarations/declarations.h"
#include "cli/declarations/shared_flags.h"

namespace portcullis::cli {
namespace {

// Declares a subcommand of `create`, whose flags store their values in CreateArgs::options.
class Creation {
 public:
  Creation(Command& create, Args& args, About about)
      : command_(create.Add(std::move(about))), args_(args.create) {
    command_.run = RunCreate;
    command_.statuses = kPlainStatuses;
    const bool is_directory = command_.name == "policy";
    flags().Add(is_directory ? "-o,--output DIR" : "-o,--output FILE", &args_.output,
                is_directory ? "directory to write (default: the name)"
                             : "file to write (default: standard output)");
    command_.finish = [&args, kind = command_.name, is_directory] {
      args.create.kind = kind;
      WarnOfFormatAsPath(args.create.output, is_directory ? "directory" : "file");
    };
  }

  Command& command() const { return command_; }
  FlagGroup flags() const { return command_.Group(); }

  Flag& Add(std::string_view spec, const char* help) const {
    const std::string_view names = spec.substr(0, spec.find(' '));
    return flags().Add(spec, &args_.options[std::string(names.substr(names.rfind("--") + 2))],
                       help);
  }
  void AddName(const char* help) const {
    const auto set = [&names = args_.options["name"]](const std::string& word) { names = {word}; };
    flags().Add("name", set, help).Required();
  }

 private:
  Command& command_;
  CreateArgs& args_;
};

void DeclareCreateException(Command& create, Args& args) {
  const Creation exception(
      create, args,
      {.name = "exception",
       .summary = "Create a PolicyException",
       .examples = {"portcullis create exception legacy --policy no-latest \\\n"
                    "    --any 'namespace=shop,name=web,name=web-*'",
                    "portcullis create exception legacy --policy-rules tags,pinned --any kind=Pod"},
       .common = {"--namespace", "--policy", "--policy-rules", "--any", "--condition", "--expires",
                  "--container", "--in-namespace", "--output"}});
  exception.AddName("name of the PolicyException");
  exception.Add("-n,--namespace NAMESPACE", "its namespace");
  exception.Add("--policy-rules LIST", "classic rules to exempt from: POLICY,RULE,...");
  exception.Add("--policy POLICY",
                "CEL policies to exempt from: [KIND/]NAME (default kind: that of the policy in "
                "your files, or ValidatingPolicy)");
  exception.Add("--condition EXPRESSION",
                "with --policy: exempt only resources for which this CEL expression is true");
  exception.Add(
      "--expires TIME",
      "date, RFC 3339 time, duration or never (default with --policy: 30d, but never for a "
      "DeletingPolicy)");
  exception.Add("--container [NAME=]IMAGE",
                "exempt only these containers, in the namespaces of --in-namespace");
  exception.Add("--in-namespace NAMESPACE",
                "with --container: namespaces of the exempt containers");
  exception.Add("--any FILTER",
                "exempt resources that match one of these filters: "
                "kind=...,name=...,namespace=...,operation=...");
  exception.Add("--all FILTER",
                "exempt resources that match all of these filters, written as for --any");
  exception.flags().Add("-b,--background", &args.create.background,
                        "also apply to background scans");
  AddNow(exception.flags(), args, "time from which a duration in --expires counts");
}

void DeclareCreateChartValues(Command& create, Args& args) {
  const Creation values(
      create, args,
      {.name = "chart-values",
       .summary = "Create the Helm chart's values that these policies need",
       .examples = {"portcullis create chart-values policies/ -o chart-values.yaml",
                    "portcullis create chart-values policies/ -f values.yaml -o values.yaml"},
       .common = {"--values", "--crd", "--render", "--output"}});
  values.command().run = RunCreateChartValues;
  values.flags().Add("policies", &args.policies, kPathsHelp).Required();
  values.Add("-f,--values FILE", "values file to start from; it keeps its settings and comments");
  values.flags().Add("--crd PATH...", &args.crds, "CustomResourceDefinitions");
  AddKubernetesVersion(values.command(), args);
  AddSearch(values.command(), args);
}

}  // namespace

void DeclareCreate(Command& program, Parsed& parsed) {
  Args& args = parsed.args;
  Command& create = program.Add(
      {.name = "create", .summary = "Create policies, tests, exceptions and related objects"});

  const Creation policy(create, args,
                        {.name = "policy",
                         .summary = "Create a working policy with its test, from an example",
                         .examples = {"portcullis create policy team-label",
                                      "portcullis create policy defaults --example add-defaults"}});
  policy.AddName("name of the policy");
  policy.Add(
      "--example NAME",
      "require-label (default), check-containers, immutable-label, or the mutation add-defaults");

  const Creation test(
      create, args,
      {.name = "test",
       .summary = "Create a test file, with the results that the policies give today",
       .examples = {"portcullis create test -p policy.yaml -r pods.yaml -o kyverno-test.yaml",
                    "portcullis create test -p policy.yaml -r new.yaml --old old.yaml"}});
  test.Add("-n,--name NAME", "name of the test");
  test.Add("-p,--policy PATH", "policy files");
  test.Add("-r,--resource PATH", "resource files");
  test.Add("-f,--values FILE", "values file");
  test.Add("--params PATH", "files with the parameters of the policies");
  test.Add("--old PATH", "file with the resources as they were before an update");
  test.Add("--pass RESULT", "expected pass: POLICY,RULE,RESOURCE,NAMESPACE,KIND[,PATCHED_FILE]");
  test.Add("--fail RESULT", "expected failure, written as for --pass");
  test.Add("--skip RESULT", "expected skip, written as for --pass");
  AddExceptionTrust(test.flags(), args);
  AddKubernetesVersion(test.command(), args);

  const Creation values(create, args,
                        {.name = "values",
                         .summary = "Create a values file",
                         .examples = {"portcullis create values -g request.operation=UPDATE",
                                      "portcullis create values -n shop,env=prod -o values.yaml"}});
  values.Add("-g,--global KEY=VALUE", "global values: KEY=VALUE,...");
  values.Add("-n,--ns-selector LIST", "namespace labels: NAMESPACE,KEY=VALUE,...");
  values.Add("--rule LIST", "values for a rule: POLICY,RULE,KEY=VALUE,...");
  values.Add("--resource LIST", "values for a resource: POLICY,RESOURCE,KEY=VALUE,...");

  const Creation user(
      create, args,
      {.name = "user-info",
       .summary = "Create a UserInfo file",
       .examples = {"portcullis create user-info -u ci -g deployers",
                    "portcullis create user-info -u admin -c cluster-admin -o user.yaml"}});
  user.Add("-u,--username NAME", "user name");
  user.Add("-g,--group NAME", "groups");
  user.Add("-r,--role NAME", "Roles, as NAMESPACE:NAME");
  user.Add("-c,--cluster-role NAME", "ClusterRoles");

  DeclareCreateException(create, args);
  DeclareCreateChartValues(create, args);

  const Creation role(
      create, args,
      {.name = "cluster-role",
       .summary = "Create a ClusterRole with Kyverno's aggregation labels",
       .examples = {"portcullis create cluster-role secrets --resources secrets --verbs all",
                    "portcullis create cluster-role jobs -g batch --resources jobs --verbs list"}});
  role.AddName("name of the permission");
  role.Add("-g,--api-groups NAME", "API groups (default: the core group)");
  role.Add("--resources RESOURCE", "resources").Required();
  role.Add("--verbs VERB", "verbs, or all").Required();
  role.Add("--controllers NAME", "controllers to aggregate to (default: background-controller)");

  const Creation metrics(create, args,
                         {.name = "metrics-config",
                          .summary = "Create Kyverno's metrics ConfigMap",
                          .examples = {"portcullis create metrics-config -i shop",
                                       "portcullis create metrics-config -e kube-system"}});
  metrics.Add("-n,--name NAME", "name of the ConfigMap (default: kyverno-metrics)");
  metrics.Add("--namespace NAMESPACE", "its namespace (default: kyverno)");
  metrics.Add("-i,--include NAMESPACE", "namespaces to include");
  metrics.Add("-e,--exclude NAMESPACE", "namespaces to exclude");
}

}  // namespace portcullis::cli
