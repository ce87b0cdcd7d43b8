// Translates portcullis.yaml into command-line arguments, once for each of its environments
// (docs/configuration.md).

#include <algorithm>
#include <cstdio>
#include <iterator>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/join.h"
#include "cli/args/parser.h"
#include "project/config/config.h"
#include "project/git/checkout.h"
#include "report/output.h"
#include "report/results.h"
#include "schema/kubernetes_version.h"

namespace portcullis::cli {
namespace {

using project::ConfigType;
using project::Setting;

// Merges an environment's `own` settings into the `shared` ones. Lists of paths are combined, and
// maps are merged by key. Any other value replaces the shared value.
std::vector<Setting> WithSettings(std::vector<Setting> shared, const std::vector<Setting>& own) {
  const auto name_of = [](std::string_view value) { return value.substr(0, value.find('=')); };
  for (const Setting& setting : own) {
    const auto known = std::ranges::find(shared, setting.key, &Setting::key);
    if (known == shared.end()) {
      shared.push_back(setting);
      continue;
    }
    std::erase_if(known->values, [&](const std::string& value) {
      if (setting.key->type == ConfigType::kPaths)
        return std::ranges::count(setting.values, value) != 0;
      return setting.key->type != ConfigType::kMap ||
             std::ranges::count(setting.values, name_of(value), name_of) != 0;
    });
    known->values.insert(known->values.end(), setting.values.begin(), setting.values.end());
    known->place = setting.place;
  }
  return shared;
}

// Appends the command-line arguments that stand for one setting to `out`.
void AddSetting(const Setting& setting, SettingWords& out) {
  const std::string& option = setting.key->option;
  auto& [words, place] = out.options.emplace_back();
  place.span = setting.place;
  place.path = setting.key->name;
  if (setting.values.empty()) words.push_back(option);
  for (const std::string& value : setting.values) {
    if (!option.empty()) words.push_back(option);
    words.push_back(OneValue(value));
  }
  out.words.insert(out.words.end(), words.begin(), words.end());
}

// Adds the arguments for `settings` to `out`, except for settings that the command does not use or
// that the command line overrides.
void AddWords(const Command& command, const Parsed& parsed, const std::vector<Setting>& settings,
              ProjectWords& out) {
  const auto is_given = [&command](const std::string& name) {
    // A flag that the command lacks counts as given, so that no argument is added for it.
    return command.Find(name) == nullptr || command.IsGiven(name);
  };
  for (const Setting& setting : settings) {
    const std::string& name = setting.key->flag;
    if (command.Find(name) == nullptr) AddSetting(setting, out.foreign);
    // --set and --values-file exclude each other, so either one on the command line overrides both
    // settings.
    const bool is_values = name == "--set" || name == "--values-file";
    const bool has_form = parsed.table || is_given("--table") || is_given("--policy-report");
    if (name == "--output" && (has_form || command.config < ConfigUse::kOutputs)) continue;
    if (name == "--strict" && command.config < ConfigUse::kEnvironments) continue;
    if (name == "--kubernetes-version" && !is_given(name))
      out.kubernetes = schema::ParseKubernetesVersion(setting.values.front()).value_or(0);
    if (command.config == ConfigUse::kVersion || name == "--kubernetes-version") continue;
    // A post-renderer gets its manifests from the program that calls it.
    if (name == "--resource" && command.IsGiven("--post-renderer")) continue;
    if (is_given(name) || (is_values && (is_given("--set") || is_given("--values-file")))) continue;
    const Flag* flag = command.Find(name);
    if (flag != nullptr && flag->needs == "--since" && !command.IsGiven("--since")) continue;
    if (name == "--exclude") out.has_excludes = true;
    AddSetting(setting, out.own);
  }
}

// Returns an error message if --environment names an environment that portcullis.yaml does not
// define, and otherwise "".
std::string UnknownEnvironment(const Parsed& parsed, const project::Config& config) {
  std::vector<std::string> names;
  names.reserve(config.environments.size());
  for (const auto& environment : config.environments) names.push_back(environment.first);
  for (const std::string& name : parsed.environments) {
    if (std::ranges::count(names, name) != 0) continue;
    return "--environment: there is no environment " + report::PrintableLine(name) +
           (names.empty() ? "; define `environments` in portcullis.yaml"
                          : "; portcullis.yaml has " + base::Join(names));
  }
  return {};
}

// Returns the shared settings, with the values that all environments have for `key` added. This is
// for commands that do not run once per environment.
std::vector<Setting> WithAllValuesOf(std::string_view key, const project::Config& config) {
  std::vector<Setting> settings = config.settings;
  for (const auto& environment : config.environments) {
    for (const Setting& setting : environment.second) {
      if (setting.key->name == key) settings = WithSettings(std::move(settings), {setting});
    }
  }
  return settings;
}

// Returns true if an environment has policies or exceptions that the command line does not replace.
bool HasPoliciesPerEnvironment(const Command& command, const project::Config& config) {
  const auto adds_policies = [&command](const Setting& setting) {
    return (setting.key->name == "policies" || setting.key->name == "exceptions") &&
           command.Find(setting.key->flag) != nullptr && !command.IsGiven(setting.key->flag);
  };
  return std::ranges::any_of(config.environments, [&](const auto& environment) {
    return std::ranges::any_of(environment.second, adds_policies);
  });
}

// `chosen` is the name of the run's environment, or empty.
project::EnvironmentPaths PathsOfEnvironments(const project::Config& config,
                                              const std::string& chosen) {
  project::EnvironmentPaths paths{.is_chosen = !chosen.empty()};
  for (const auto& [name, own] : config.environments) {
    for (const Setting& setting : own) {
      const std::string_view key = setting.key->name;
      if (key == "resources")
        (name == chosen ? paths.own_resources : paths.other_resources).append_range(setting.values);
      if ((key == "policies" || key == "exceptions") && name != chosen)
        paths.other_policies.append_range(setting.values);
    }
  }
  return paths;
}

// Adds the arguments for a command that runs once, and so can use only one environment's policies.
void AddWordsOfOneRun(const Command& command, const Parsed& parsed, const project::Config& config,
                      ProjectWords& out) {
  for (const auto& [name, own] : config.environments) {
    if (std::ranges::count(parsed.environments, name) == 0) continue;
    out.environment_paths = PathsOfEnvironments(config, name);
    return AddWords(command, parsed, WithSettings(config.settings, own), out);
  }
  if (command.config != ConfigUse::kVersion && HasPoliciesPerEnvironment(command, config)) {
    report::PrintLine("warning: the policies and exceptions of the environments in " + out.file +
                          " are not used" +
                          (command.Find("--environment") == nullptr
                               ? ""
                               : "; choose an environment with --environment"),
                      stderr);
  }
  AddWords(command, parsed, WithAllValuesOf("resources", config), out);
}

// Returns the configuration that the revision has, which may be empty, and sets `file` to its path.
project::Config ReadConfigAt(const project::Checkout& revision, const Parsed& parsed,
                             const Settings& settings, std::string& file) {
  const std::string path =
      parsed.config.empty() ? project::FindConfig(revision.PathOf(".").value()) : parsed.config;
  const auto located = revision.PathOf(path);
  file = located.value_or("");
  project::Config config;
  if (!located.ok()) config.problems.push_back({input::Severity::kError, located.error()});
  if (!project::IsFile(file)) {
    file.clear();
    return config;
  }
  config = project::ReadConfig(settings.keys(), path, {.path = file});
  for (input::Diagnostic& problem : config.problems) problem.error.span.file = revision.Shown(file);
  for (Setting& setting : config.settings) setting.place.file = revision.Shown(file);
  return config;
}

// Returns the revision's configuration `old`, in which the settings that a revision may not choose
// (Origin::kThisRun) are replaced by those of `current`.
project::Config WithSettingsOfThisRun(project::Config old, const project::Config& current,
                                      const Settings& settings) {
  const auto is_of_this_run = [&settings](const Setting& setting) {
    return !settings.IsFromRevision(*setting.key);
  };
  std::erase_if(old.settings, is_of_this_run);
  std::ranges::copy_if(current.settings, std::back_inserter(old.settings), is_of_this_run);
  return old;
}

}  // namespace

ProjectWords ReadProjectWords(const Command& command, const Parsed& parsed,
                              const Settings& settings, const project::Checkout* revision) {
  ProjectWords out;
  if (!parsed.no_config) out.file = parsed.config.empty() ? project::FindConfig() : parsed.config;
  project::Config config =
      out.file.empty() ? project::Config() : project::ReadConfig(settings.keys(), out.file);
  if (revision != nullptr && !parsed.no_config)
    config = WithSettingsOfThisRun(ReadConfigAt(*revision, parsed, settings, out.file), config,
                                   settings);
  out.folder = config.folder;
  const bool only_target = command.config == ConfigUse::kVersion;
  if (only_target && parsed.args.kubernetes != 0) return out;
  const auto is_about_target = [](const input::Diagnostic& problem) {
    return problem.error.path == "kubernetesVersion";
  };
  if (only_target && !config.problems.empty() &&
      std::ranges::none_of(config.problems, is_about_target)) {
    std::fputs("warning: the configuration has errors, so its kubernetesVersion is not used\n",
               stderr);
    return out;
  }
  for (const input::Diagnostic& problem : config.problems) {
    out.ok = out.ok && problem.severity != input::Severity::kError;
    report::PrintText(report::DiagnosticText(report::Printable(problem), false), stderr);
  }
  if (!out.ok) return out;
  if (const std::string unknown = UnknownEnvironment(parsed, config); !unknown.empty()) {
    report::PrintLine("error: " + unknown, stderr);
    out.ok = false;
    return out;
  }
  out.environment_paths = PathsOfEnvironments(config, {});
  const bool needs_policies = command.config == ConfigUse::kPolicySets;
  if (command.config < ConfigUse::kEnvironments &&
      !(needs_policies && HasPoliciesPerEnvironment(command, config))) {
    AddWordsOfOneRun(command, parsed, config, out);
    return out;
  }
  const ProjectWords start = out;
  AddWords(command, parsed, needs_policies ? WithAllValuesOf("policies", config) : config.settings,
           out);
  const Args& args = parsed.args;
  out.ignores_environments =
      !config.environments.empty() && parsed.environments.empty() && !args.resources.empty();
  if (out.ignores_environments) return out;
  for (const auto& [name, own] : config.environments) {
    if (!parsed.environments.empty() && std::ranges::count(parsed.environments, name) == 0)
      continue;
    const std::vector<Setting> merged = WithSettings(config.settings, own);
    const auto names_policies = [](const Setting& one) { return one.key->name == "policies"; };
    if (needs_policies && std::ranges::none_of(merged, names_policies)) continue;
    ProjectWords& environment = out.environments.emplace_back(start);
    environment.environment = name;
    environment.environment_paths = PathsOfEnvironments(config, name);
    AddWords(command, parsed, merged, environment);
  }
  return out;
}

}  // namespace portcullis::cli
