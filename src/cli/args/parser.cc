// Parses the command line with CLI11, and merges in the settings of portcullis.yaml. It also
// accepts the flag syntax of Go programs and ignores klog's flags, so that command lines written
// for Kyverno's CLI keep working.

#include "cli/args/parser.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iterator>
#include <map>
#include <memory>
#include <set>
#include <type_traits>

#include "base/join.h"
#include "base/text.h"
#include "input/oci_inputs.h"
#include "pipeline/inputs/pod_security.h"
#include "report/output.h"
#include "report/results.h"
#include "schema/version_table.h"

namespace portcullis::cli {
namespace {

// Returns true for an argument such as `[a, b]`. CLI11 would remove the brackets and split it into
// items. To prevent that, callers append a space, which WithoutMarks removes later.
bool IsBracketed(std::string_view word) { return word.starts_with('[') && word.ends_with(']'); }

// This character temporarily replaces a comma in a file name, because the parser splits the values
// of an option at commas.
constexpr char kCommaInName = '\x1F';
// Replaces the commas in an argument's value with kCommaInName if the value names an existing path.
std::string WithMarkedCommas(std::string word) {
  const std::size_t equals = word.starts_with('-') ? word.find('=') : std::string::npos;
  const std::size_t start = equals == std::string::npos ? 0 : equals + 1;
  std::error_code error;
  if (word.find(',', start) != std::string::npos &&
      std::filesystem::exists(word.substr(start), error)) {
    std::replace(word.begin() + static_cast<std::ptrdiff_t>(start), word.end(), ',', kCommaInName);
  }
  return word;
}

// Restores a parsed value: puts its commas back, and removes the space that was appended after
// brackets.
std::string WithoutMarks(std::string word) {
  std::ranges::replace(word, kCommaInName, ',');
  const std::string_view front(word.data(), word.empty() ? 0 : word.size() - 1);
  if (word.ends_with(' ') && IsBracketed(front)) word.pop_back();
  return word;
}

// Returns how many arguments a klog flag occupies, or 0 if `word` is not a klog flag. Kyverno
// accepts these flags on every command. Portcullis ignores them, because its diagnostics always go
// to standard error.
int LoggingFlagWords(std::string_view word) {
  constexpr std::string_view kSwitches[] = {"--add_dir_header",
                                            "--alsologtostderr",
                                            "--logtostderr",
                                            "--one_output",
                                            "--skip_headers",
                                            "--skip_log_headers",
                                            "--legacy_stderr_threshold_behavior"};
  constexpr std::string_view kWithValue[] = {"--log_backtrace_at", "--log_dir",
                                             "--log_file",         "--log_file_max_size",
                                             "--stderrthreshold",  "--alsologtostderrthreshold",
                                             "--vmodule"};
  const std::string_view name = word.substr(0, word.find('='));
  if (std::ranges::find(kSwitches, name) != std::end(kSwitches)) return 1;
  if (std::ranges::find(kWithValue, name) == std::end(kWithValue)) return 0;
  return name == word ? 2 : 1;
}

// Returns the arguments without klog flags and without Kyverno's log level (`-v 4` or `--v=4`).
// Sets `*verbose` to true for a level above 0, or for a `-v` without a level.
std::vector<std::string> Words(int argc, char** argv, bool* verbose) {
  const auto is_number = [](std::string_view text) {
    return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
  };
  std::vector<std::string> out;
  for (int i = 1, plain_from = argc; i < argc; ++i) {
    const std::string_view word = argv[i];
    if (word == "--") plain_from = i;
    const std::string blank(IsBracketed(word) ? 1 : 0, ' ');
    if (i >= plain_from) {
      out.push_back(std::string(word) + blank);
      continue;
    }
    const bool has_attached_level = word.starts_with("-v") && is_number(word.substr(2));
    const std::string_view name = word.substr(0, has_attached_level ? 2 : word.find('='));
    if (const int skipped = LoggingFlagWords(word); skipped != 0) {
      i += skipped - 1;
    } else if (name != "-v" && name != "--v") {
      out.push_back(WithMarkedCommas(std::string(word)) + blank);
    } else {
      const bool has_next = name == word && i + 1 < argc && is_number(argv[i + 1]);
      const std::string_view level = has_next ? argv[++i] : word.substr(name.size());
      *verbose = level != "0" && level != "=0";
    }
  }
  return out;
}

// Rewrites `-r=FILE` and `-t=true`, which Go programs accept, into the forms that CLI11
// understands. Returns the arguments in reverse order, as CLI11 expects.
std::vector<std::string> ForParser(const Command& command, const std::vector<std::string>& words) {
  std::vector<std::string> out;
  bool is_plain = false;
  for (const std::string& word : words) {
    is_plain = is_plain || word == "--";
    const bool is_short = !is_plain && word.size() > 2 && word[0] == '-' && word[2] == '=';
    const Flag* flag = is_short ? command.Find(word.substr(0, 2)) : nullptr;
    if (flag == nullptr) {
      out.push_back(word);
    } else if (!flag->is_switch()) {
      out.push_back(word.substr(0, 2) + word.substr(3));
    } else {
      // CLI11 reads the value of a switch only after its long name, which comes last.
      out.push_back(flag->names.back() + word.substr(2));
    }
  }
  std::ranges::reverse(out);
  return out;
}

CLI::Option* AddToParser(CLI::App& app, const Flag& flag) {
  const std::string names = flag.argument +
                            (flag.argument.empty() || flag.names.empty() ? "" : ",") +
                            base::Join(flag.names, ",");
  const auto add = [&]<typename Target>(const Target& target) {
    if constexpr (std::is_same_v<Target, bool*>) {
      return app.add_flag(names, *target);
    } else if constexpr (std::is_same_v<Target, std::function<void()>>) {
      return app.add_flag_callback(names, target);
    } else if constexpr (std::is_pointer_v<Target>) {
      return app.add_option(names, *target);
    } else {
      return app.add_option_function<std::string>(names, target);
    }
  };
  CLI::Option* option = std::visit(add, flag.target);
  if (flag.is_switch()) return option;
  option->required(flag.is_required);
  // As in Go programs, a flag consumes only one argument, so `apply a.yaml -r pod.yaml b.yaml`
  // names two policies. To pass several values, the user repeats the flag or separates them with
  // commas.
  if (flag.argument.empty()) option->allow_extra_args(false);
  if (flag.value.ends_with("...")) option->delimiter(',');
  if (flag.value == "SIZE") option->transform(CLI::AsSizeValue(false));
  if (flag.takes_last) option->take_last();
  if (flag.joiner != '\0') option->join(flag.joiner);
  if (!flag.choices.empty()) option->check(CLI::IsMember(flag.choices));
  if (flag.range) option->check(CLI::Range(flag.range->first, flag.range->second));
  if (flag.check) option->check(flag.check);
  return option->transform(WithoutMarks);
}

// Returns the flag's value as text. The text is the same whether the user passes the default value
// or omits the flag.
std::string ValueOf(const Flag& flag, const CLI::Option& option) {
  std::string text = flag.ValueText();
  return text.empty() ? base::Join(option.results(), "\n") : text;
}

// Returns ": did you mean X?" if one of the `known` names is close to `word`, and otherwise "".
std::string Suggestion(const std::string& word, const std::vector<std::string>& known) {
  const std::string_view near = base::ClosestName(word, known);
  return near.empty() ? "" : ": did you mean " + std::string(near) + "?";
}

// Returns the error message for a flag that the command does not have.
std::string UnknownOption(const Command& command, std::string word) {
  word.resize(std::min(word.find('='), word.size()));
  std::vector<std::string> names;
  for (const Flag& flag : command.flags) {
    for (const std::string& name : flag.names) {
      if (flag.group != kHiddenGroup && name.starts_with("--")) names.push_back(name);
    }
  }
  return "unknown option " + word + Suggestion(word, names) + "\nRun `" + command.path +
         " --help` for all options.";
}

// Returns the positional arguments between `-r PATH` and the next flag. A shell produces such
// arguments when it expands `-r apps/*`.
std::vector<std::string> ArgumentsAfterResources(const CLI::App& app) {
  std::vector<std::string> out;
  std::size_t position = 0;
  bool follows = false;
  for (const CLI::Option* option : app.parse_order()) {
    if (option->nonpositional()) {
      follows = option->check_lname("resource");
    } else if (const std::size_t at = position++; follows && at < option->results().size()) {
      out.push_back(WithoutMarks(option->results()[at]));
    }
  }
  return out;
}

void WarnOfNewerVersions(Args& args) {
  std::set<int> versions{args.kubernetes};
  if (const auto standards = pipeline::ParsePodSecurity(args.pss);
      standards.ok() && standards->version != podsecurity::kLatest)
    versions.insert(standards->version);
  for (const int minor : versions) {
    if (minor > schema::kNewestKubernetes)
      args.warnings.push_back(schema::UnknownVersionWarning(minor));
  }
}

// Parses one command line. Each instance declares all commands anew.
class Reading {
 public:
  enum class End : std::uint8_t { kRun, kDone, kUnknownWord, kRefused };

  explicit Reading(Declare declare) { declare(program_, parsed); }

  // Parses `words` together with `added`, the arguments from portcullis.yaml. Returns kDone if it
  // has printed the help or the version.
  End Read(std::vector<std::string> words, const std::vector<std::string>& added = {}) {
    if (const End end = FindCommand(words); end != End::kRun) return end;
    words.insert(words.begin(), added.begin(), added.end());
    return ReadFlags(words);
  }
  const Command& program() const { return program_; }
  const Command& command() const { return *command_; }

  Parsed parsed;
  std::string problem;

 private:
  End ShowHelp(bool is_brief) const {
    std::fputs(HelpText(*command_, is_brief).c_str(), stdout);
    return End::kDone;
  }

  End Unknown(std::string text) {
    problem = std::move(text);
    return End::kUnknownWord;
  }

  // Finds the command that `words` names, and removes the command's name from `words`.
  End FindCommand(std::vector<std::string>& words) {
    std::string help;  // "-h", "--help" or "help", if the user asked for help
    // As in Kyverno, --kubeconfig may come before the command's name. It is still an error if the
    // command has no such flag.
    std::vector<std::string> kubeconfig;
    for (; !command_->commands.empty(); words.erase(words.begin())) {
      const bool is_first = command_ == &program_;
      std::vector<std::string> names;
      for (const Command& known : command_->commands) names.emplace_back(known.name);
      if (words.empty()) {
        if ((is_first && kubeconfig.empty()) || !help.empty()) return ShowHelp(false);
        return Unknown("`" + command_->path + "` needs a subcommand: " + base::Join(names));
      }
      const std::string& word = words.front();
      const auto named = std::ranges::find(command_->commands, word, &Command::name);
      const bool is_path = !kubeconfig.empty() && kubeconfig.back() == "--kubeconfig";
      if (is_path || word == "--kubeconfig" || word.starts_with("--kubeconfig=")) {
        kubeconfig.push_back(word);
      } else if (word == "-h" || word == "--help" || (is_first && word == "help")) {
        help = word;
      } else if (is_first && word == "--version") {
        std::puts("portcullis " PORTCULLIS_VERSION);
        return End::kDone;
      } else if (word.starts_with('-')) {
        return Unknown(UnknownOption(*command_, word));
      } else if (named != command_->commands.end()) {
        command_ = &*named;
      } else if (is_first && word == "oci") {
        return Unknown(
            "Portcullis neither pushes nor pulls bundles; to read one, pass its oci:// URL in "
            "place of a path");
      } else {
        const std::string near = Suggestion(word, names);
        return Unknown(
            "unknown command \"" + (command_->path + " " + word).substr(program_.path.size() + 1) +
            "\"" + (near.empty() && !is_first ? ": expected one of " + base::Join(names) : near));
      }
    }
    words.insert(words.begin(), kubeconfig.begin(), kubeconfig.end());
    return help.empty() ? End::kRun : ShowHelp(help == "-h");
  }

  End ReadFlags(const std::vector<std::string>& words) {
    CLI::App app;
    std::vector<std::pair<Flag*, CLI::Option*>> options;
    for (Flag& flag : command_->flags) {
      if (&flag != &command_->flags.front()) options.emplace_back(&flag, AddToParser(app, flag));
    }
    for (const auto& [flag, option] : options) {
      if (!flag->needs.empty()) option->needs(std::string(flag->needs));
      for (const std::string_view other : flag->excludes) option->excludes(std::string(other));
    }
    try {
      app.parse(ForParser(*command_, words));
    } catch (const CLI::Success&) {
      return ShowHelp(std::ranges::count(words, "--help") == 0);
    } catch (const CLI::ParseError& error) {
      if (error.get_exit_code() == static_cast<int>(CLI::ExitCodes::ExtrasError)) {
        for (const std::string& word : app.remaining()) {
          if (word.starts_with('-')) return Unknown(UnknownOption(*command_, word));
        }
      }
      problem = error.what();
      return End::kRefused;
    }
    for (const auto& [flag, option] : options) {
      flag->is_given = option->count() != 0;
      if (flag->origin == Origin::kRevision && flag->input == nullptr)
        parsed.args.diff.beyond_search.push_back(ValueOf(*flag, *option));
    }
    parsed.args.after_resources = ArgumentsAfterResources(app);
    parsed.args.run = command_->run;
    if (command_->finish) command_->finish();
    return End::kRun;
  }

  Command program_{About{}};
  Command* command_ = &program_;
};

// Completes `parsed.args` from the intermediate values in `parsed`. Returns an error message if the
// flags conflict, and otherwise "".
std::string CompleteArgs(const Command& command, Parsed& parsed) {
  Args& args = parsed.args;
  args.defaulting = parsed.defaulting == "on";
  args.report_as_json = parsed.report_format == "json";
  if (!parsed.refused.empty()) return parsed.refused;
  if (!args.search.render && (!args.search.helm_values.empty() || !args.search.helm_set.empty() ||
                              !args.search.kustomize_flags.empty()))
    return "--helm-values, --helm-set and --kustomize-flag need --render";
  if (args.search.fetch_charts && !args.search.render) return "--fetch-charts needs --render";
  WarnOfNewerVersions(args);
  std::string problem = SettleOutputs(command, parsed);
  args.search.deploys_objects = args.apply.fix || args.apply.post_renderer ||
                                args.results.only_objects || !args.output_path.empty();
  return problem;
}

// Parses the command line again, with the arguments from portcullis.yaml added. Returns false after
// printing an error. The error is attributed to portcullis.yaml, because the command line alone has
// already been accepted.
bool ParseWithProject(const std::vector<std::string>& words, const SettingWords& project,
                      const std::string& file, Declare declare, Parsed& parsed) {
  Reading whole(declare);
  if (whole.Read(words, project.words) == Reading::End::kRun) {
    parsed = std::move(whole.parsed);
    return true;
  }
  base::Error error(base::ErrorCode::kInvalid, whole.problem);
  error.span.file = file;
  for (const auto& [option, place] : project.options) {
    Reading one(declare);
    if (one.Read(words, option) == Reading::End::kRun) continue;
    if (one.problem.starts_with(option.front() + ": "))
      one.problem.erase(0, option.front().size() + 2);
    error = place;
    error.message = place.path + ": " + one.problem;
    break;
  }
  report::PrintText(
      report::DiagnosticText(report::Printable({input::Severity::kError, error}), false), stderr);
  return false;
}

// Returns false, after printing an error, if portcullis.yaml adds a bundle to a run that may not
// contact registries.
bool MayFetchBundles(const SettingWords& project, const Args& args) {
  if (args.registry.enabled) return true;
  for (const auto& [option, place] : project.options) {
    const auto url = std::ranges::find_if(option, input::IsOciUrl);
    if (url == option.end()) continue;
    base::Error error = place;
    error.message = place.path + ": " + input::BundleNeedsRegistry(*url);
    error.hint = "if this command has no such flag, pass the URL as an argument";
    report::PrintText(
        report::DiagnosticText(report::Printable({input::Severity::kError, error}), false), stderr);
    return false;
  }
  return true;
}

// Returns the value of DiffArgs::given_paths for a command that has been parsed.
std::map<std::string, std::vector<std::string>> GivenPathsOfThisRun(const Command& command,
                                                                    const Settings& settings) {
  std::map<std::string, std::vector<std::string>> paths;
  for (const project::ConfigKey& key : settings.keys()) {
    const Flag* flag = command.Find(key.flag);
    if (flag != nullptr && flag->is_given && flag->is_list() &&
        key.type == project::ConfigType::kPaths && !settings.IsFromRevision(key))
      paths.emplace(key.name, *std::get<std::vector<std::string>*>(flag->target));
  }
  return paths;
}

// Parses the command line and adds the settings of portcullis.yaml. `revision` is null, except when
// parsing the options for the old side of `diff --since`.
Args ParseWords(const std::vector<std::string>& words, bool verbose, Declare declare,
                const project::Checkout* revision) {
  Reading given(declare);
  const Reading::End end = given.Read(words);
  const Command& command = given.command();
  Args nothing;
  if (end == Reading::End::kDone) return nothing;
  nothing.status = 2;
  if (end != Reading::End::kRun) {
    report::PrintText("error: " + given.problem + "\n", stderr);
    if (end == Reading::End::kRefused)
      std::fprintf(stderr, "Run `%s --help` for the commands and options.\n", command.path.c_str());
    return nothing;
  }
  // portcullis.yaml describes a repository, so it is not read with --cluster.
  const bool reads_config = command.config != ConfigUse::kNothing && !command.IsGiven("--cluster");
  const auto settings = std::make_shared<const Settings>(given.program());
  const ProjectWords project =
      reads_config ? ReadProjectWords(command, given.parsed, *settings, revision) : ProjectWords();
  const auto complete = [&](const ProjectWords& added, Args& out) {
    Parsed whole = given.parsed;
    if (!added.own.words.empty() && !ParseWithProject(words, added.own, added.file, declare, whole))
      return false;
    if (!MayFetchBundles(added.own, whole.args)) return false;
    if (added.kubernetes != 0) {
      whole.args.kubernetes = added.kubernetes;
      whole.args.diff.beyond_search.push_back(schema::KubernetesName(added.kubernetes));
    }
    whole.args.settings = settings;
    for (const Settings::Input& input : settings->inputs())
      whole.args.inputs.push_back(input.member);
    // Only a -r that the user typed counts here, not one that portcullis.yaml has added.
    whole.args.after_resources = given.parsed.args.after_resources;
    whole.args.config_file = added.file;
    if (added.has_excludes) whole.args.search.exclude_folder = added.folder;
    whole.args.environment = added.environment;
    whole.args.search.environments = added.environment_paths;
    whole.args.ignores_environments = added.ignores_environments;
    whole.args.verbose = whole.args.verbose || verbose;
    // The old revision may configure Helm values although this run renders no charts. Drop the
    // values, because they are an error without --render.
    if (revision != nullptr && !whole.args.search.render)
      whole.args.search.helm_values = whole.args.search.helm_set = {};
    const std::string problem = CompleteArgs(command, whole);
    if (!problem.empty()) report::PrintLine("error: " + problem, stderr);
    out = std::move(whole.args);
    return problem.empty();
  };
  Args args;
  if (!project.ok || !complete(project, args)) return nothing;
  for (const ProjectWords& environment : project.environments) {
    if (!complete(environment, args.environments.emplace_back())) return nothing;
  }
  if (!args.diff.since.empty() && revision == nullptr) {
    Parsed of_apply;
    if (!ParseWithProject({"apply"}, project.foreign, project.file, declare, of_apply))
      return nothing;
    args.diff.of_apply = std::make_shared<const Args>(std::move(of_apply.args));
    args.diff.given_paths = GivenPathsOfThisRun(command, *settings);
  }
  return args;
}

}  // namespace

std::string OneValue(std::string value) {
  if (IsBracketed(value)) value += ' ';
  std::ranges::replace(value, ',', kCommaInName);
  return value;
}

Args ParseArgs(int argc, char** argv, Declare declare) {
  bool verbose = false;
  const std::vector<std::string> words = Words(argc, argv, &verbose);
  Args args = ParseWords(words, verbose, declare, nullptr);
  if (args.diff.since.empty()) return args;
  args.diff.parse_at_revision = [words, verbose, declare](const project::Checkout& revision) {
    Args old = ParseWords(words, verbose, declare, &revision);
    return old.run == nullptr ? std::nullopt : std::optional(std::move(old));
  };
  return args;
}

}  // namespace portcullis::cli
