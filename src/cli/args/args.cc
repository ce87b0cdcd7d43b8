#include "cli/args/args.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <iterator>
#include <limits>
#include <memory>
#include <optional>

#include "base/processors.h"
#include "base/text.h"
#include "cli/args/args_parts.h"
#include "go/unix_time.h"
#include "project/config/config.h"
#include "report/results.h"
#include "schema/kubernetes_version.h"

namespace portcullis::cli {
namespace {

constexpr const char* kDescription =
    "Check Kubernetes manifests against admission policies, offline or as an admission webhook.";

// `-r=FILE` and `-t=true`, which Go's flags allow, as CLI11 reads them.
std::string ShortOption(std::string_view word) {
  if (word.size() < 3 || word[0] != '-' || word[1] == '-' || word[2] != '=') {
    return std::string(word);
  }
  if (std::string_view("befrsunocipt").find(word[1]) == std::string_view::npos) {
    return std::string(word);
  }
  const std::string_view value = word.substr(3);
  std::string out(word.substr(0, 2));
  const bool is_switch = std::string_view("cipt").find(word[1]) != std::string_view::npos;
  if (!is_switch) return out.append(value);
  return value == "false" ? std::string() : out;
}

// CLI11 takes the brackets off a word like `[a, b]` and cuts it into its parts. A blank behind such
// words keeps them whole; Settle() takes it away again.
bool IsBracketed(std::string_view word) { return word.starts_with('[') && word.ends_with(']'); }

// In the place of a comma in the name of a file, for a comma parts the values of an option.
constexpr char kCommaInName = '\x1F';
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

std::string WithoutMarks(std::string word) {
  std::ranges::replace(word, kCommaInName, ',');
  const std::string_view front(word.data(), word.empty() ? 0 : word.size() - 1);
  if (word.ends_with(' ') && IsBracketed(front)) word.pop_back();
  return word;
}

// How many words a klog flag takes; 0 for other words. Kyverno accepts them on every command. They
// are ignored, because diagnostics always go to standard error.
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

// Without Kyverno's `-v 4` and `--v=4`, the level of a log: `*verbose` tells that there was one
// above 0, or a `-v` alone.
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
    const std::string_view name = word.substr(0, word.find('='));
    if (const int skipped = LoggingFlagWords(word); skipped != 0) {
      i += skipped - 1;
    } else if (name != "-v" && name != "--v") {
      std::string plain = WithMarkedCommas(ShortOption(word)) + blank;
      if (!plain.empty() || word.empty()) out.push_back(std::move(plain));
    } else {
      const bool has_next = name == word && i + 1 < argc && is_number(argv[i + 1]);
      const std::string_view level = has_next ? argv[++i] : word.substr(name.size());
      *verbose = level != "0" && level != "=0";
    }
  }
  std::reverse(out.begin(), out.end());  // as CLI11 wants them
  return out;
}

// What holds for the words of every command.
void Settle(CLI::App& app) {
  for (CLI::Option* option : app.get_options()) {
    if (option->get_expected_max() == 0) continue;  // a switch
    // One value behind an option, as Go's flags have it: `apply a.yaml -r pod.yaml b.yaml` names
    // two policies. An option that takes several is repeated, or has them with commas.
    if (!option->get_positional()) option->allow_extra_args(false);
    option->transform(WithoutMarks);
  }
  for (CLI::App* command : app.get_subcommands([](CLI::App*) { return true; })) Settle(*command);
}

// The commands about the program itself.
void AddOwnCommands(CLI::App& root, Parsed& parsed) {
  Args& args = parsed.args;
  // For the list of commands; ParseArgs reads it as an option.
  root.add_subcommand("help", "Show the options of a command");
  CLI::App* version = root.add_subcommand("version", "Print the version");
  AddOutput(version, parsed);
  version->callback([&args] { args.command = Command::kVersion; });

  CLI::App* completion = root.add_subcommand("completion", "Print a shell completion script");
  completion->add_option("shell", args.shell, "bash, zsh or fish")
      ->required()
      ->check(CLI::IsMember({"bash", "zsh", "fish"}));
  completion->callback([&args] { args.command = Command::kCompletion; });
}

// The command that was given, such as `eval` of `cel eval`.
bool ReadsConfig(const CLI::App& command, const Args& args) {
  // The configuration describes a repository, not a cluster.
  const CLI::Option* cluster = command.get_option_no_throw("--cluster");
  return !args.scan.enabled && (cluster == nullptr || cluster->count() == 0) &&
         command.get_option_no_throw("--kubernetes-version") != nullptr;
}

// --kubernetes-version, for the commands whose results depend on it. Those that work with a cluster
// ask it instead.
void AddKubernetesVersion(CLI::App& parent, Args& args) {
  constexpr std::string_view kCommands[] = {"apply",   "validate", "check",   "diff",
                                            "explain", "test",     "review",  "pss",
                                            "route",   "eval",     "autogen", "convert"};
  for (CLI::App* command : parent.get_subcommands({})) {
    AddKubernetesVersion(*command, args);
    if (std::ranges::count(kCommands, command->get_name()) == 0) continue;
    command
        ->add_option_function<std::string>(
            "--kubernetes-version",
            [&args](const std::string& word) {
              args.kubernetes = schema::ParseKubernetesVersion(word).value_or(0);
            },
            "version of the target cluster, such as 1.34 (default: the newest known)")
        ->check(project::KubernetesVersionProblem)
        ->group(command->get_name() == "apply" ? "Requests" : "Options");
  }
}

// False when the options contradict each other (a message is printed).
bool Finish(Parsed& parsed) {
  Args& args = parsed.args;
  args.defaulting = parsed.defaulting == "on";
  args.color = parsed.color == "always"                         ? ColorMode::kAlways
               : parsed.color == "never" || parsed.remove_color ? ColorMode::kNever
                                                                : ColorMode::kAuto;
  if (!parsed.refused.empty()) {
    std::fprintf(stderr, "error: %s\n", parsed.refused.c_str());
    return false;
  }
  if (!args.search.render && (!args.search.helm_values.empty() || !args.search.helm_set.empty() ||
                              !args.search.kustomize_flags.empty())) {
    std::fputs("error: --helm-values, --helm-set and --kustomize-flag need --render\n", stderr);
    return false;
  }
  if (args.search.fetch_charts && !args.search.render) {
    std::fputs("error: --fetch-charts needs --render\n", stderr);
    return false;
  }
  if (parsed.table) args.format = "table";
  if (parsed.policy_report) args.format = "report";
  for (const auto& [name, time] :
       {std::pair{"--now", &args.now}, std::pair{"--old-now", &args.diff.old_now}}) {
    if (time->empty() || go::ParseUnixNanoseconds(*time)) continue;
    std::fprintf(stderr, "error: %s: \"%s\" is not an RFC 3339 time such as 2026-01-31T12:00:00Z\n",
                 name, time->c_str());
    return false;
  }
  if (args.command == Command::kCheck && args.policies.empty()) {
    std::fputs("error: no policies given: pass files, directories, or - for standard input\n",
               stderr);
    return false;
  }
  args.report_as_json = parsed.report_format == "json";
  const std::string problem = SettleOutputs(parsed);
  if (problem.empty()) return true;
  std::fprintf(stderr, "error: %s\n", problem.c_str());
  return false;
}

}  // namespace

std::string OneValue(std::string value) {
  if (IsBracketed(value)) value += ' ';
  std::ranges::replace(value, ',', kCommaInName);
  return value;
}

std::unique_ptr<CLI::App> MakeApp(Parsed& parsed, bool only_apply) {
  auto app = std::make_unique<CLI::App>(kDescription, "portcullis");
  app->set_version_flag("--version", std::string("portcullis ") + PORTCULLIS_VERSION,
                        "print the version");
  app->require_subcommand(0, 1);
  UseOwnHelp(*app);
  AddApply(*app, parsed);
  if (!only_apply) {
    AddValidate(*app, parsed);
    AddScan(*app, parsed);
    AddMigrate(*app, parsed);
    AddDiff(*app, parsed);
    AddPolicyCommands(*app, parsed);
    AddExpressionCommands(*app, parsed);
    AddWebhookCommands(*app, parsed);
    AddCreate(*app, parsed.args);
    AddOwnCommands(*app, parsed);
  }
  AddKubernetesVersion(*app, parsed.args);
  Settle(*app);
  return app;
}

namespace {

// False when there is nothing to run: a message was printed, and the arguments say so.
bool ParseWords(CLI::App& app, std::vector<std::string> words, Parsed& parsed) {
  const std::string first = words.empty() ? std::string() : words.back();
  try {
    app.parse(std::move(words));
    return true;
  } catch (const CLI::Success& success) {
    app.exit(success);  // help or version
    parsed.args.command = Command::kDone;
  } catch (const CLI::ParseError& error) {
    const std::string unknown =
        error.get_exit_code() == static_cast<int>(CLI::ExitCodes::ExtrasError)
            ? UnknownWord(app, first)
            : std::string();
    if (unknown.empty()) {
      std::fprintf(stderr, "error: %s\nRun `%s --help` for the commands and options.\n",
                   error.what(), TypedCommand(InnermostCommand(app)).c_str());
    } else {
      std::fprintf(stderr, "error: %s\n", unknown.c_str());
    }
    parsed.args.command = Command::kDone;
    parsed.args.status = 2;
  }
  return false;
}

// Why the words of the command line and the `added` ones cannot be parsed; empty if they can.
std::string ParseBoth(std::vector<std::string> words, const std::vector<std::string>& added,
                      bool only_apply, Parsed& parsed) {
  // The last word is the first one, the command.
  words.insert(words.end() - 1, added.rbegin(), added.rend());
  parsed = Parsed();
  try {
    MakeApp(parsed, only_apply)->parse(std::move(words));
    return {};
  } catch (const CLI::ParseError& error) {
    return error.what();
  }
}

// The command line alone was accepted, so an error lies in the configuration. It is printed.
bool ParseWithProject(const std::vector<std::string>& words, const ProjectWords& project,
                      bool only_apply, Parsed& parsed) {
  base::Error error(base::ErrorCode::kInvalid, ParseBoth(words, project.words, only_apply, parsed));
  if (error.message.empty()) return true;
  error.span.file = project.file;
  for (const auto& [option, place] : project.options) {
    std::string message = ParseBoth(words, option, only_apply, parsed);
    if (message.empty()) continue;
    if (message.starts_with(option.front() + ": ")) message.erase(0, option.front().size() + 2);
    error = place;
    error.message = place.path + ": " + message;
    break;
  }
  std::fputs(
      report::DiagnosticText(report::Printable({input::Severity::kError, error}), false).c_str(),
      stderr);
  return false;
}

}  // namespace

Args ParseArgs(int argc, char** argv) {
  Parsed parsed;
  const bool only_apply = argc > 1 && std::string_view(argv[1]) == "apply";
  std::unique_ptr<CLI::App> app = MakeApp(parsed, only_apply);
  bool verbose = false;
  std::vector<std::string> words = Words(argc, argv, &verbose);
  // `help apply` is `apply --help`.
  if (!words.empty() && words.back() == "help") {
    words.pop_back();
    words.insert(words.begin(), "--help");
  }
  if (const std::string unknown = UnknownCommand(*app, words); !unknown.empty()) {
    std::fprintf(stderr, "error: %s\n", unknown.c_str());
    parsed.args.command = Command::kDone;
    parsed.args.status = 2;
    return parsed.args;
  }
  if (!ParseWords(*app, words, parsed)) return parsed.args;
  if (app->get_subcommands().empty()) {
    std::fputs(app->help().c_str(), stdout);
    return parsed.args;
  }
  const CLI::App& command = InnermostCommand(*app);
  const ProjectWords project =
      ReadsConfig(command, parsed.args) ? ReadProjectWords(command, parsed) : ProjectWords();
  const auto complete = [&](const ProjectWords& added, Parsed& whole) {
    if (!added.words.empty() && !ParseWithProject(words, added, only_apply, whole)) return false;
    if (added.kubernetes != 0) whole.args.kubernetes = added.kubernetes;
    whole.args.config_file = added.file;
    if (added.has_excludes) whole.args.search.exclude_folder = added.folder;
    whole.args.environment = added.environment;
    whole.args.ignores_environments = added.ignores_environments;
    whole.args.verbose = whole.args.verbose || verbose;
    return Finish(whole);
  };
  const Parsed given = parsed;
  bool ok = project.ok && complete(project, parsed);
  for (const ProjectWords& environment : project.environments) {
    Parsed whole = given;
    ok = ok && complete(environment, whole);
    parsed.args.environments.push_back(std::move(whole.args));
  }
  if (!ok) {
    parsed.args.command = Command::kDone;
    parsed.args.status = 2;
  }
  return parsed.args;
}

std::size_t ThreadCount(const Args& args) {
  return args.threads != 0 ? args.threads : base::Processors();
}

std::int64_t RunTime(const Args& args) {
  if (const auto given = go::ParseUnixNanoseconds(args.now)) return *given;
  using std::chrono::duration_cast;
  using std::chrono::nanoseconds;
  return duration_cast<nanoseconds>(std::chrono::system_clock::now().time_since_epoch()).count();
}

}  // namespace portcullis::cli
