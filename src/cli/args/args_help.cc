// What people see of the options: groups, examples, and what was probably meant.

#include <algorithm>
#include <cstdio>

#include "base/join.h"
#include "base/text.h"
#include "cli/args/args_parts.h"

namespace portcullis::cli {
namespace {

struct Group {
  const char* name;
  std::vector<const char*> options;
};

// Options that stand in none of them belong to the results.
const std::vector<Group>& GroupsOfApply() {
  static const std::vector<Group> groups = {
      {"Inputs",
       {"--resource", "--pss", "--exception", "--params", "--crd", "--namespaces", "--context-file",
        "--target-resource", "--json", "--http-payload", "--envoy-payload",
        "--exceptions-within-resources", "--self-service-exceptions"}},
      {"Requests",
       {"--operation", "--old", "--userinfo", "--authorizer", "--now", "--values-file", "--set",
        "--defaulting", "--validate", "--server-side", "--default-namespace"}},
      {"Cluster",
       {"--cluster", "--kubeconfig", "--context", "--namespace", "--all-namespaces", "--selector",
        "--cluster-wide-resources", "--cluster-policies", "--exception-namespace", "--page-size",
        "--shard", "--shard-by", "--kyverno-compat"}},
      {"Migration", {"--plan", "--controllers", "--exclude-namespaces", "--compare-reports"}},
      {"Mutations", {"--fix", "--dry-run", "--post-renderer", "--stdin"}},
      {"Project", {"--exclude",       "--no-gitignore",    "--render",        "--helm-values",
                   "--helm-set",      "--kustomize-flag",  "--flux-var",      "--git-branch",
                   "--username",      "--password",        "--config",        "--no-config",
                   "--baseline",      "--update-baseline", "--allow-ignores", "--show-ignored",
                   "--changed-since", "--fetch-charts",    "--no-cache",      "--schemas",
                   "--from-cluster",  "--environment"}},
      {"What fails the run",
       {"--strict", "--allow-empty", "--audit-warn", "--warn-exit-code", "--warn-no-pass",
        "--warnings-as-errors", "--fail-on", "--accept"}},
      {"Kyverno compatibility flags (ignored)",
       {"--exceptions-within-policies", "--continue-on-fail", "--concurrent"}},
  };
  return groups;
}

constexpr const char* kExamples =
    "Examples:\n"
    "  portcullis apply policies/ -r deploy/           check a directory\n"
    "  helm template web | portcullis apply policies/ -r -\n"
    "  portcullis apply                                use portcullis.yaml\n";

std::string Near(const std::string& word, const std::vector<std::string>& known) {
  const std::string_view near = base::ClosestName(word, known);
  return near.empty() ? "" : ": did you mean " + std::string(near) + "?";
}

}  // namespace

void GroupOptions(CLI::App& apply) {
  for (CLI::Option* option : apply.get_options()) {
    if (option->get_group() == kRegistryGroup) continue;
    if (!option->get_positional() && !option->get_group().empty()) option->group("Results");
  }
  for (const Group& group : GroupsOfApply()) {
    for (const char* name : group.options) {
      if (CLI::Option* option = apply.get_option_no_throw(name)) option->group(group.name);
    }
  }
  apply.get_help_ptr()->group("Results");
  apply.footer(kExamples);
}

std::string UnknownCommand(const CLI::App& app, const std::vector<std::string>& words) {
  const CLI::App* at = &app;
  std::string path;
  for (auto word = words.rbegin();; ++word) {  // the last one is the first one
    const std::vector<const CLI::App*> commands =
        at->get_subcommands([](const CLI::App*) { return true; });
    if (commands.empty()) return {};
    const bool is_word = word != words.rend() && !word->starts_with('-');
    if (!is_word && (at == &app || word != words.rend())) return {};
    std::vector<std::string> names;
    for (const CLI::App* command : commands) names.push_back(command->get_name());
    if (!is_word) return "`portcullis" + path + "` needs a subcommand: " + base::Join(names);
    const auto named = std::ranges::find(names, *word);
    if (named == names.end()) {
      const std::string near = Near(*word, names);
      std::string out = "unknown command \"" + (path + " " + *word).substr(1) + "\"" + near;
      if (near.empty() && at != &app) out += ": expected one of " + base::Join(names);
      return out;
    }
    path += " " + *word;
    at = commands[static_cast<std::size_t>(named - names.begin())];
  }
}

const CLI::App& InnermostCommand(const CLI::App& app) {
  const std::vector<CLI::App*> given = app.get_subcommands();
  return given.empty() ? app : InnermostCommand(*given.front());
}

std::string CommandPath(const CLI::App& command) {
  if (command.get_parent() == nullptr) return {};
  const std::string above = CommandPath(*command.get_parent());
  return above.empty() ? command.get_name() : above + " " + command.get_name();
}

std::string TypedCommand(const CLI::App& command) {
  return command.get_parent() == nullptr ? "portcullis" : "portcullis " + CommandPath(command);
}

std::string UnknownWord(const CLI::App& app, const std::string& first) {
  const CLI::App* command = &InnermostCommand(app);
  const std::vector<std::string> extras = app.remaining(true);
  const auto option =
      std::ranges::find_if(extras, [](const std::string& word) { return word.starts_with('-'); });
  if (command != &app && option == extras.end()) return {};
  const std::string word = option == extras.end() ? first : *option;
  std::vector<std::string> names;
  for (const CLI::Option* known : command->get_options()) {
    if (known->get_group().empty()) continue;
    for (const std::string& name : known->get_lnames()) names.push_back("--" + name);
  }
  return "unknown option " + word.substr(0, word.find('=')) +
         Near(word.substr(0, word.find('=')), names) + "\nRun `" + TypedCommand(*command) +
         " --help` for all options.";
}

}  // namespace portcullis::cli
