#include "cli/args/help_texts.h"

#include <span>
#include <string>

namespace portcullis::cli {
namespace {

struct HelpText {
  std::string_view keys;  // separated by commas
  std::string_view text;
};

constexpr HelpText kCommandStatuses[] = {
    {"apply",
     "0 no result is fail or error; 1 a result is fail or error; 2 invalid usage, input or output "
     "(valid inputs are still evaluated, and 2 wins over 1); 3 no policy matched a resource, or "
     "--strict or --fail-on met a warning"},
    {"scan",
     "0 no result is fail or error; 1 a result is fail or error, --plan found a change, or "
     "--compare-reports found a difference; 2 invalid usage or input, or a part of the cluster "
     "cannot be read; 3 no policy matched an object, or --strict met a warning"},
    {"validate",
     "0 no object is invalid; 1 an object is invalid; 2 invalid usage, or an input cannot be read; "
     "3 nothing could be validated, or --strict or --fail-on met a warning"},
    {"diff",
     "0 no decision changes; 1 a decision changes, for better or worse; 2 invalid usage or input; "
     "3 no policy matched a resource, or a resource could not be compared"},
    {"test",
     "0 all test cases pass; 1 a test case fails; 2 invalid usage, or an invalid test or input; 3 "
     "there are no test cases"},
    {"check",
     "0 no errors; 1 --strict met a warning; 2 a policy has an error, or invalid usage; 3 there "
     "are no policies or exceptions"},
    {"explain",
     "0 no result is fail or error; 1 a result is fail or error; 2 invalid usage or input; 3 no "
     "policy matched a resource"},
    {"autogen",
     "0 success; 1 a policy cannot be rewritten without changing its meaning; 2 invalid usage or "
     "input; 3 there are no policies"},
    {"cel eval",
     "0 the expression has a value, even if that is false; 1 it does not compile, or its "
     "evaluation fails; 2 invalid usage or input; 3 -r names no manifest"},
    {"cel check", "0 the expression compiles; 1 it does not compile; 2 invalid usage"},
    {"jp function", "0 success; 1 a function is unknown; 2 invalid usage"},
    {"cel functions", "0 success; 2 invalid usage; 3 no function matches"},
    {"jp query,jp parse",
     "0 success; 1 an expression fails; 2 invalid usage, or a file cannot be read"},
    {"review",
     "0 all requests are allowed; 1 a request is denied; 2 invalid usage, policy or review; 3 no "
     "policy matched a request"},
    {"serve", "0 stopped by SIGTERM or SIGINT; 2 invalid usage, or the server cannot start"},
    {"webhooks route",
     "0 success, even if a request would be denied; 2 invalid usage or input; 3 there are no "
     "requests or no configurations"},
    {"webhooks check",
     "0 no risks; 1 a webhook is a risk, or --strict met a warning; 2 invalid usage, or the API "
     "server would reject a configuration; 3 there are no configurations"},
    {"webhooks generate", "0 success; 2 invalid usage or input; 3 no policy needs a webhook"},
    {"webhooks remove,triggers retry",
     "0 success; 2 invalid usage, or a call to the cluster fails"},
    {"triggers list",
     "0 no trigger has failed; 1 a trigger has failed; 2 invalid usage, or a call to the cluster "
     "fails"},
    {"pss,crds,schema,version,completion,create policy,create test,create values,create user-info,"
     "create exception,create cluster-role,create metrics-config",
     "0 success; 2 invalid usage, or the output cannot be written"},
};

// A key is an option, or a command and an option. The second kind wins.
constexpr HelpText kValueNames[] = {
    {"--resource,--parameter-resource,--target-resource,--crd,--exception,--namespaces,--json,"
     "--http-payload,--envoy-payload,--context-file,--old,--old-resource,--policies,--request,"
     "--requests,create test --policy",
     "PATH"},
    {"--values-file,--userinfo,--helm-values,--config,--baseline,--registry-ca,--trusted-root,"
     "--tuf-root,--kubeconfig,--counterexamples,--vars,--query,--input,--file,--ca-bundle,--cert,"
     "--key,--write-cert,--answers,--values,create --output",
     "FILE"},
    {"--generated-exception-ttl,--certificate-life,--resync-interval,--deletion-grace-period,"
     "--max-wait,--client-timeout,--shutdown-delay,--image-cache-ttl",
     "DURATION"},
    {"--name,--context,--git-branch,--file-name,--env,--container,--example,--controllers,--"
     "username,--group,"
     "--role,--cluster-role,--api-groups,--image-pull-secrets,--registry-providers",
     "NAME"},
    {"--namespace,--in-namespace,--default-namespace,--exception-namespace,--exclude-namespaces,"
     "--secret-namespace,--include,"
     "create metrics-config --exclude",
     "NAMESPACE"},
    {"--exclude,--exclude-usernames,--exclude-groups,--exclude-roles,--exclude-cluster-roles",
     "PATTERN"},
    {"--output,test --output-format", "FORMAT"},
    {"--now,--old-now,--expires", "TIME"},
    {"--memory-limit,--max-body", "SIZE"},
    {"--only,--why,--policy", "POLICY"},
    {"--set,--helm-set,--flux-var,--global", "KEY=VALUE"},
    {"--changed-since,--since", "REVISION"},
    {"--registry-hosts,--allow-http", "HOST"},
    {"--tuf-mirror,--url", "URL"},
    {"--fail-on,--accept", "CLASS"},
    {"--selector,--test-case-selector", "SELECTOR"},
    {"--register,--service", "NAMESPACE/NAME"},
    {"--controllers-account,--cleanup-account", "USER"},
    {"--resource-filters,--any,--all", "FILTER"},
    {"--pass,--fail,--skip,--report-results", "RESULT"},
    {"--look-up,--resources", "RESOURCE"},
    {"--rule,--ns-selector,--policy-rules,create values --resource", "LIST"},
    {"--pss,--severity", "LEVEL"},
    {"--kubernetes-version", "VERSION"},
    {"--environment", "NAME"},
    {"--schemas", "LOCATION"},
    {"--kustomize-flag", "FLAG"},
    {"--password", "PASSWORD"},
    {"--shard", "I/N"},
    {"--endpoint", "PATH"},
    {"--listen", "ADDRESS:PORT"},
    {"--timeout", "SECONDS"},
    {"--condition", "EXPRESSION"},
    {"--verbs", "VERB"},
    {"--omit-events", "REASON"},
    {"--report-rule-types", "TYPE"},
    {"--concurrent", "N"},
};

constexpr HelpText kServeGroups[] = {
    {"--policies,--kubeconfig,--context,--in-cluster,--look-up,--cached-look-ups,--native,"
     "--exception-namespace,--self-service-exceptions",
     "Policies and lookups"},
    {"--register,--certificate-life,--ca-bundle,--exclude-namespaces", "Registration"},
    {"--controllers,--controllers-role,--resync-interval,--deletion-grace-period,"
     "--controllers-account,--cleanup-account",
     "Controllers"},
    {"--open-reports,--report-native-mutations,--report-results,--report-rule-types,"
     "--success-events,--omit-events",
     "Reports and events"},
    {"--kyverno-compat,--kyverno-config,--update-requests-from,--observe", "Migration"},
    {"--resource-filters,--exclude-usernames,--exclude-groups,--exclude-roles,"
     "--exclude-cluster-roles,--ignore-failures",
     "Exemptions"},
    {"--listen,--cert,--key,--write-cert", "Address and TLS"},
    {"--threads,--memory-limit,--max-body,--max-connections,--max-wait,--client-timeout,"
     "--shutdown-delay",
     "Limits"},
};

std::string_view FindHelpText(std::span<const HelpText> table, std::string_view key) {
  const std::string wanted = "," + std::string(key) + ",";
  for (const HelpText& row : table) {
    if (("," + std::string(row.keys) + ",").find(wanted) != std::string::npos) return row.text;
  }
  return {};
}

}  // namespace

std::string_view ExitStatusesOf(std::string_view command) {
  return FindHelpText(kCommandStatuses, command);
}

std::string_view ValueNameOf(std::string_view command, std::string_view option) {
  for (const std::string_view scope : {command, command.substr(0, command.find(' '))}) {
    const std::string key = std::string(scope) + " " + std::string(option);
    if (const std::string_view name = FindHelpText(kValueNames, key); !name.empty()) return name;
  }
  return FindHelpText(kValueNames, option);
}

std::string_view ServeGroupOf(std::string_view option) {
  return FindHelpText(kServeGroups, option);
}

}  // namespace portcullis::cli
