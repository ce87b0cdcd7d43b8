// The options about a project: which of its files count, what it configures, and which findings it
// has got used to.

#include "base/join.h"
#include "cli/args/args_parts.h"
#include "project/files/input_record.h"

namespace portcullis::cli {

void AddGit(CLI::App* app, Args& args) {
  app->add_option("-b,--git-branch", args.git.branch, "branch or tag to clone for git URLs");
  app->add_option("--username", args.git.username, "user name for git URLs over HTTP");
  app->add_option("--password", args.git.password, "password or token for git URLs over HTTP");
}

void AddSearch(CLI::App* app, Parsed& parsed) {
  Args& args = parsed.args;
  app->add_option("--exclude", args.search.excludes, "paths to skip, in gitignore syntax")
      ->delimiter(',');
  app->add_flag_callback(
      "--no-gitignore", [&args] { args.search.gitignore = false; },
      "include files that git ignores");
  app->add_flag("--render", args.search.render,
                "render charts and kustomizations with helm and kubectl");
  app->add_flag("--fetch-charts", args.search.fetch_charts,
                "with --render: download remote charts, chart dependencies and the remote "
                "resources of kustomizations");
  app->add_flag_callback(
      "--no-cache", [&args] { args.search.cache = false; },
      "do not use or store cached builds, charts and schemas");
  args.search.gitops = true;
  const auto is_assignment = [](const std::string& word) {
    return word.find('=') == std::string::npos || word.starts_with('=') ? "expected KEY=VALUE" : "";
  };
  app->add_option("--helm-values", args.search.helm_values,
                  "with --render: values files for charts that Flux or Argo CD does not install")
      ->delimiter(',');
  app->add_option("--helm-set", args.search.helm_set,
                  "with --render: a value for those charts, as KEY=VALUE")
      ->check(is_assignment);
  app->add_option("--kustomize-flag", args.search.kustomize_flags,
                  "with --render: a build flag, as in --kustomize-flag=--enable-helm")
      ->allow_extra_args(false);
  app->add_option("--flux-var", args.search.flux_variables,
                  "value of a Flux ${NAME} variable, as NAME=VALUE")
      ->check(is_assignment);
  AddGit(app, args);
  app->add_flag("-v,--verbose", args.verbose, "list every diagnostic and skipped file");
}

void AddConfig(CLI::App* app, Parsed& parsed) {
  app->add_option(
      "--config", parsed.config,
      "configuration file (default: the nearest portcullis.yaml, up to the repository root)");
  app->add_flag("--no-config", parsed.no_config, "ignore portcullis.yaml");
}

void AddBaseline(CLI::App* app, Args& args) {
  app->add_option("--baseline", args.apply.baseline,
                  "file of known findings, unchecked inputs and warnings");
  app->add_flag("--update-baseline", args.apply.update_baseline,
                "write the current ones to the baseline");
  app->add_flag("--allow-ignores", args.apply.allow_ignores,
                "honour ignore comments and annotations in manifests");
  app->add_flag("--show-ignored", args.apply.show_ignored, "list suppressed findings");
}

void AddProject(CLI::App* app, Parsed& parsed) {
  Args& args = parsed.args;
  AddConfig(app, parsed);
  app->add_option("--environment", parsed.environments,
                  "check only these environments of portcullis.yaml")
      ->delimiter(',');
  AddBaseline(app, args);
  app->add_option("--schemas", args.apply.schemas,
                  "JSON Schemas for kinds without a CRD: a directory, a URL, a kubeconform "
                  "template, crds-catalog or flux-schema (repeatable)")
      ->allow_extra_args(false);
  app->add_flag("--from-cluster", args.apply.from_cluster,
                "take the Kubernetes version and the CRDs from the current cluster");
  const std::vector<std::string> classes(project::kGapNames.begin(), project::kGapNames.end());
  app->add_option("--fail-on", args.apply.fail_on,
                  "exit 3 on these classes of unchecked input: " + base::Join(classes))
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(CLI::IsMember(classes).description(""));
  app->add_option("--accept", args.apply.accept, "with --strict: allow these of the same classes")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(CLI::IsMember(classes).description(""));
  app->add_option("--changed-since", args.changed_since,
                  "evaluate only files that have changed since this git revision");
}

void AddDiff(CLI::App& root, Parsed& parsed) {
  Args& args = parsed.args;
  CLI::App* app =
      root.add_subcommand("diff", "Show which decisions change between two sets of policies");
  app->add_option("policies", args.policies, "old and new policies; REVISION:PATH reads from git");
  AddPodSecurity(app, parsed);
  AddEvaluation(app, parsed);
  app->add_option("--old-resource,--old-resources", args.diff.old_resources,
                  "manifests for the old policies (default: same as -r)")
      ->delimiter(',');
  app->add_option("--since", args.diff.since,
                  "compare with the same policies and manifests at this git revision");
  app->add_option("--old-now", args.diff.old_now,
                  "time seen by the old policies (default: same as --now)");
  AddClusterOptions(app, parsed);
  CLI::Option* search = app->add_flag("--search", args.diff.search,
                                      "generate objects that the sides treat differently")
                            ->excludes("--cluster")
                            ->excludes("--old-resource")
                            ->excludes("--old")
                            ->excludes("--defaulting");
  app->add_option("--counterexamples", args.diff.counterexamples, "write them to this file as YAML")
      ->needs(search);
  app->add_option("--seed", args.diff.seed, "seed of the search (default: 1)")->needs(search);
  app->add_option("--max-objects", args.diff.max_objects, "objects to try (default: 3000)")
      ->check(CLI::Range(1, 200'000))
      ->needs(search);
  AddConfig(app, parsed);
  app->add_flag("--allow-empty", args.allow_empty, "succeed when there is nothing to compare");
  AddOutput(app, parsed);
  app->callback([&args, &parsed, app] {
    args.command = Command::kDiff;
    args.diff.one_operation = app->count("--operation") != 0;
    CheckClusterOptions(*app, parsed);
    if (args.diff.search && args.operation == "CONNECT")
      parsed.refused = "--search tries CREATE, UPDATE or DELETE, not CONNECT";
  });
}

}  // namespace portcullis::cli
