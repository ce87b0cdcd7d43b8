#include "cli/args/revision_flags.h"

namespace portcullis::cli {

std::vector<RevisionFlag> FlagsFromRevision(Args& args) {
  return {
      {"policies", &args.policies},
      {"--exception", &args.exceptions},
      {"--resource", &args.resources},
      {"--params", &args.params},
      {"--target-resource", &args.targets},
      {"--crd", &args.crds},
      {"--namespaces", &args.namespaces},
      {"--context-file", &args.context_files},
      {"--helm-values", &args.search.helm_values},
      {.name = "--values-file", .path = &args.values_file},
      {.name = "--userinfo", .path = &args.userinfo},
      {.name = "--old", .path = &args.old_file},
      {"--pss"},
      {"--exceptions-within-resources"},
      {"--exception-namespace"},
      {"--self-service-exceptions"},
      {"--set"},
      {"--authorizer"},
      {"--operation"},
      {"--default-namespace"},
      {"--defaulting"},
      {"--kubernetes-version"},
      {"--exclude"},
      {"--no-gitignore"},
      {"--helm-set"},
      {"--flux-var"},
      {"--validate"},
      {"--server-side"},
      {"--check-pods"},
  };
}

std::span<const std::string_view> FlagsFromThisRun() {
  static constexpr std::string_view kFlags[] = {
      // The choice of the two sides, and of the objects to compare.
      "--since", "--old-resource", "--config", "--no-config", "--now", "--old-now", "--search",
      "--seed", "--max-objects", "--cluster", "--namespace", "--cluster-wide-resources",
      "--cluster-policies", "--page-size",
      // Credentials and trusted roots.
      "--kubeconfig", "--context", "--username", "--password", "--registry-ca",
      "--registry-providers", "--image-pull-secrets", "--secret-namespace", "--trusted-root",
      "--tuf-mirror", "--tuf-root",
      // Permission to run programs and to download.
      "--render", "--kustomize-flag", "--no-cache", "--fetch-charts", "--git-branch", "--registry",
      "--registry-hosts", "--allow-insecure-registry", "--allow-kms", "--allow-http",
      "--allow-http-in-namespaced-policies", "--schemas",
      // Outputs and strictness.
      "--output", "--counterexamples", "--color", "--remove-color", "--verbose", "--show-secrets",
      "--allow-empty", "--help",
      // This flag has no effect.
      "--exceptions-within-policies"};
  return kFlags;
}

}  // namespace portcullis::cli
