// The options of `create`. They have the names that `kyverno create` gives them.

#include <string>
#include <string_view>
#include <utility>

#include "cli/args/args_parts.h"

namespace portcullis::cli {
namespace {

struct CreateOption {
  std::string_view command;
  const char* names;  // the last one is the key in CreateArgs::options
  const char* help;
  bool required = false;
};

constexpr const char* kExpectedResult =
    "expected result: POLICY,RULE,RESOURCE,NAMESPACE,KIND[,PATCHED_FILE]";

constexpr CreateOption kCreateOptions[] = {
    {"policy", "name", "name of the policy", true},
    {"policy", "--example",
     "require-label (default), check-containers, immutable-label, or the mutation add-defaults"},
    {"test", "-n,--name", "name of the test"},
    {"test", "-p,--policy", "policy files"},
    {"test", "-r,--resource", "resource files"},
    {"test", "-f,--values", "values file"},
    {"test", "--old", "file with the resources as they were before an update"},
    {"test", "--pass", kExpectedResult},
    {"test", "--fail", kExpectedResult},
    {"test", "--skip", kExpectedResult},
    {"values", "-g,--global", "global values: KEY=VALUE,..."},
    {"values", "-n,--ns-selector", "namespace labels: NAMESPACE,KEY=VALUE,..."},
    {"values", "--rule", "values for a rule: POLICY,RULE,KEY=VALUE,..."},
    {"values", "--resource", "values for a resource: POLICY,RESOURCE,KEY=VALUE,..."},
    {"user-info", "-u,--username", "user name"},
    {"user-info", "-g,--group", "groups"},
    {"user-info", "-r,--role", "Roles, as NAMESPACE:NAME"},
    {"user-info", "-c,--cluster-role", "ClusterRoles"},
    {"exception", "name", "name of the PolicyException", true},
    {"exception", "--namespace", "its namespace"},
    {"exception", "--policy-rules", "classic rules to exempt from: POLICY,RULE,..."},
    {"exception", "--policy",
     "CEL policies to exempt from: [KIND/]NAME (default kind: ValidatingPolicy)"},
    {"exception", "--condition", "with --policy: CEL expression that exempt resources must meet"},
    {"exception", "--expires", "with --policy: RFC 3339 time, duration or never (default: 720h)"},
    {"exception", "--container",
     "exempt only these containers, in the namespaces of --in-namespace: [NAME=]IMAGE"},
    {"exception", "--in-namespace", "with --container: namespaces of the exempt containers"},
    {"exception", "--any",
     "exempt resources that match one of these filters: "
     "kind=...,name=...,namespace=...,operation=..."},
    {"exception", "--all",
     "exempt resources that match all of these filters, written as for --any"},
    {"cluster-role", "name", "name of the permission", true},
    {"cluster-role", "-g,--api-groups", "API groups (default: the core group)"},
    {"cluster-role", "--resources", "resources", true},
    {"cluster-role", "--verbs", "verbs, or all", true},
    {"cluster-role", "--controllers",
     "controllers to aggregate to (default: background-controller)"},
    {"metrics-config", "-n,--name", "name of the ConfigMap (default: kyverno-metrics)"},
    {"metrics-config", "--namespace", "its namespace (default: kyverno)"},
    {"metrics-config", "-i,--include", "namespaces to include"},
    {"metrics-config", "-e,--exclude", "namespaces to exclude"},
};

constexpr std::pair<const char*, const char*> kCreateCommands[] = {
    {"policy", "Create a working policy with its test, from an example"},
    {"test", "Create a test file, with the results that the policies give today"},
    {"values", "Create a values file"},
    {"user-info", "Create a UserInfo file"},
    {"exception", "Create a PolicyException"},
    {"cluster-role", "Create a ClusterRole with Kyverno's aggregation labels"},
    {"metrics-config", "Create Kyverno's metrics ConfigMap"},
};

}  // namespace

void AddCreate(CLI::App& root, Args& args) {
  CLI::App* create =
      root.add_subcommand("create", "Create policies, tests, exceptions and related objects");
  create->require_subcommand(1);
  for (const auto& command : kCreateCommands) {
    const std::string kind = command.first;
    CLI::App* app = create->add_subcommand(kind, command.second);
    app->add_option("-o,--output", args.create.output,
                    kind == "policy" ? "directory to write (default: the name)"
                                     : "file to write (default: standard output)");
    for (const CreateOption& option : kCreateOptions) {
      if (option.command != kind) continue;
      const std::string names = option.names;
      const std::string key = names.substr(names.find_first_not_of('-', names.find(',') + 1));
      CLI::Option* added =
          app->add_option(names, args.create.options[key], option.help)->required(option.required);
      if (added->get_positional()) added->expected(1)->allow_extra_args(false);
    }
    if (kind == "exception") {
      app->add_flag("-b,--background", args.create.background,
                    "also apply to background scans (default: true)");
      app->add_option("--now", args.now, "time from which a duration in --expires counts");
    }
    app->callback([&args, kind] {
      args.command = Command::kCreate;
      args.create.kind = kind;
    });
  }
}

}  // namespace portcullis::cli
