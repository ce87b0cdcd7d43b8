// The options of `validate`, which runs as an `apply` without policies, and `apply --validate`.

#include "cli/args/args_parts.h"

namespace portcullis::cli {
namespace {

void AddServerSide(CLI::App* app, Args& args) {
  app->add_flag("--server-side", args.apply.server_side,
                "reject repeated list entries, as server-side apply does (implied for Flux)");
}

}  // namespace

void AddValidateMode(CLI::App* app, Parsed& parsed) {
  const auto set = [&args = parsed.args](const std::string& word) {
    args.apply.validate = word == "strict" ? ValidateMode::kStrict
                          : word == "off"  ? ValidateMode::kOff
                                           : ValidateMode::kWarn;
  };
  app->add_option_function<std::string>(
         "--validate", set,
         "objects that the API server would reject: warn (default), strict (they fail) or off")
      ->check(CLI::IsMember({"warn", "strict", "off"}));
  AddServerSide(app, parsed.args);
}

void AddValidate(CLI::App& root, Parsed& parsed) {
  Args& args = parsed.args;
  CLI::App* app =
      root.add_subcommand("validate", "Check that the API server would accept manifests");
  app->add_option("manifests,-r,--resource", args.resources,
                  "files, directories, globs, - for standard input");
  app->add_option("--crd", args.crds, "CRDs, in addition to those among the manifests")
      ->delimiter(',');
  app->add_option("--old", args.old_file,
                  "existing objects; a manifest of the same kind and name is checked as an update");
  AddOutput(app, parsed,
            "text, table, json, yaml, report, sarif, junit, github, gitlab, markdown or html; "
            "FORMAT=FILE "
            "writes a file");
  app->add_flag("-q,--quiet", args.quiet, "one line for each error, and no summary");
  app->add_option("--limit", args.limit, "list at most this many errors");
  app->add_flag("--show-passes", args.apply.show_passes, "list valid objects too");
  app->add_flag("--show-secrets", args.show_secrets, "do not mask the values of Secrets");
  app->add_flag("--strict", args.strict,
                "exit 3 on unchecked input and on warnings, such as a kind without a schema; "
                "skipped files that are no manifests do not count");
  app->add_flag("--allow-empty", args.allow_empty, "exit 0 when nothing could be validated");
  AddServerSide(app, args);
  AddDefaultNamespace(app, args);
  AddSearch(app, parsed);
  AddProject(app, parsed);
  AddThreads(app, args);
  app->add_option("--kubeconfig", args.serve.kubeconfig, "with --from-cluster: kubeconfig file")
      ->needs("--from-cluster");
  app->add_option("--context", args.serve.context, "with --from-cluster: kubeconfig context")
      ->needs("--from-cluster");
  app->callback([&args] {
    args.command = Command::kApply;
    args.apply.validate = ValidateMode::kOnly;
    args.search.validates = true;
  });
}

}  // namespace portcullis::cli
