// The flags for registries and for the HTTP calls of policies (docs/images.md).

#include "cli/args/args_parts.h"

namespace portcullis::cli {

void AddRegistry(CLI::App* app, registry::Options& options) {
  const auto add = [app](const char* name, auto& value, const char* help) {
    return app->add_option(name, value, help)->group(kRegistryGroup);
  };
  const auto add_list = [&add](const char* name, std::vector<std::string>& values,
                               const char* help) {
    return add(name, values, help)->delimiter(',')->allow_extra_args(false);
  };
  const auto add_flag = [app](const char* name, bool& value, const char* help) {
    app->add_flag(name, value, help)->group(kRegistryGroup);
  };
  add_flag(
      "--registry", options.enabled,
      options.enabled ? "contact image registries (default: true)" : "contact image registries");
  add_list("--registry-hosts", options.hosts,
           "the only hosts that image verification may contact (default: "
           "$PORTCULLIS_REGISTRY_HOSTS, or any)");
  add_list("--registry-ca", options.ca_files, "PEM files with additional CAs");
  add_flag("--allow-insecure-registry", options.allow_insecure, "fall back to plain HTTP");
  add_list("--registry-providers", options.providers, "cloud identities to log in with")
      ->check(CLI::IsMember({"default", "amazon", "azure", "github", "google"}));
  add_list("--image-pull-secrets", options.pull_secrets,
           "pull secrets for all policies, as [NAMESPACE/]NAME");
  add("--secret-namespace", options.secret_namespace,
      "namespace of Secrets that are named without one");
  add("--trusted-root", options.trusted_root, "Sigstore trusted_root.json to use instead of TUF");
  add("--tuf-mirror", options.tuf_mirror, "URL of the TUF repository");
  add("--tuf-root", options.tuf_root, "initial root.json of the TUF repository");
  add_list("--allow-http", options.http_hosts, "hosts that apiCall.service and CEL http may call");
  add_flag("--allow-http-in-namespaced-policies", options.http_in_namespaced_policies,
           "let namespaced policies call those hosts too");
}

}  // namespace portcullis::cli
