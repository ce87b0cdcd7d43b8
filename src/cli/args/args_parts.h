#ifndef PORTCULLIS_CLI_ARGS_ARGS_PARTS_H_
#define PORTCULLIS_CLI_ARGS_ARGS_PARTS_H_

// What the files that define options share. Only they know of CLI11; everybody else reads the plain
// values of args.h.

#include <CLI/CLI.hpp>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cli/args/args.h"

namespace portcullis::cli {

// Words as they stand on the command line, before `Args` has them as values.
struct Parsed {
  Args args;
  std::string color = "auto";
  std::string defaulting = "on";
  std::vector<std::string> outputs;
  std::string report_format = "yaml";
  bool table = false;
  bool policy_report = false;
  bool ignored_flag = false;
  std::string ignored_word;
  bool remove_color = false;
  std::string config;                     // a portcullis.yaml; empty: the one of the project
  bool no_config = false;                 // read none
  std::vector<std::string> environments;  // that are selected
  // Options of Kyverno that are refused: the name of the first that was given, and why.
  std::string refused;
};

inline constexpr const char* kShowSecrets =
    "show Secret values instead of *** (mutated and generated objects are never masked)";

// -o with a word about the formats, and colours.
void AddOutput(CLI::App* app, Parsed& parsed, const char* formats = "text, json or yaml");
// Resources, and everything that evaluating policies on them may look up.
void AddEvaluation(CLI::App* app, Parsed& parsed);
inline constexpr const char* kRegistryGroup = "Registries and services";
void AddRegistry(CLI::App* app, registry::Options& options);
void AddDefaultNamespace(CLI::App* app, Args& args);
void AddValidateMode(CLI::App* app, Parsed& parsed);
// What `apply` and `scan` share: which results count, and how they are shown.
void AddResultOptions(CLI::App* app, Parsed& parsed);
void AddBaseline(CLI::App* app, Args& args);
// --cluster of `apply` and `diff`. CheckClusterOptions runs after parsing.
void AddClusterOptions(CLI::App* apply, Parsed& parsed);
void CheckClusterOptions(const CLI::App& apply, Parsed& parsed);
void AddThreads(CLI::App* app, Args& args);

// --pss, where the Pod Security Standards may stand beside policies or in their place.
void AddPodSecurity(CLI::App* app, Parsed& parsed);
// Why a word names no level and version of them; empty: it does.
std::string IsPodSecurity(const std::string& word);
// What a search of folders passes over; part of AddEvaluation.
void AddSearch(CLI::App* app, Parsed& parsed);
// How git URLs are cloned; part of AddSearch.
void AddGit(CLI::App* app, Args& args);

// --config and --no-config, for commands that read what the configuration says.
void AddConfig(CLI::App* app, Parsed& parsed);

// The options of `apply` about a project: configuration, old findings, what has changed.
void AddProject(CLI::App* app, Parsed& parsed);

// What the project's configuration adds to a command line that was parsed: the words of all options
// that it does not have.
struct ProjectWords {
  bool ok = true;  // false: the configuration is wrong, and a message was printed
  std::string file;
  std::string folder;  // to which its patterns are relative
  bool has_excludes = false;
  int kubernetes = 0;  // the target, unless the command line names one
  std::vector<std::string> words;
  // Each option by itself, with the place in the file that an error in it gets.
  std::vector<std::pair<std::vector<std::string>, base::Error>> options;
  std::string environment;
  std::vector<ProjectWords> environments;  // that are to be checked, each whole
  bool ignores_environments = false;
};
ProjectWords ReadProjectWords(const CLI::App& command, const Parsed& parsed);

// One function for each group of commands.
void AddApply(CLI::App& root, Parsed& parsed);
void AddScan(CLI::App& root, Parsed& parsed);
void AddMigrate(CLI::App& root, Parsed& parsed);
void AddValidate(CLI::App& root, Parsed& parsed);
void AddDiff(CLI::App& root, Parsed& parsed);
void AddCreate(CLI::App& root, Args& args);
void AddPolicyCommands(CLI::App& root, Parsed& parsed);      // test, check, explain, autogen
void AddExpressionCommands(CLI::App& root, Parsed& parsed);  // cel, jp
void AddWebhookCommands(CLI::App& root, Parsed& parsed);     // review, serve, webhooks

// Turns the words behind -o into formats, files and a place for mutated objects. Returns what is
// wrong with them, or nothing.
std::string SettleOutputs(Parsed& parsed);
// Sorts the options of `apply` into groups, and gives it examples. Options without a group are
// known and not shown.
void GroupOptions(CLI::App& apply);
// Sets the layout of --help. Commands that are added afterwards inherit it.
void UseOwnHelp(CLI::App& root);
// The values that the option is restricted to; empty if it takes any.
std::vector<std::string> ValuesOf(const CLI::Option& option);

// The last command that the parsed words name; `app` itself if they name none.
const CLI::App& InnermostCommand(const CLI::App& app);
// "cel eval"; empty for the program itself.
std::string CommandPath(const CLI::App& command);
// "portcullis cel eval".
std::string TypedCommand(const CLI::App& command);

// What is wrong with the words that name a command, such as `cel evl`, and what was probably meant;
// also when the command needs one more word. Empty when there is such a command. `words` are in the
// order of CLI11, the first one last.
std::string UnknownCommand(const CLI::App& app, const std::vector<std::string>& words);
// The same of an unknown option; empty when there is none. `first` is the first word.
std::string UnknownWord(const CLI::App& app, const std::string& first);

// The output formats of a command, the default first.
std::vector<std::string> FormatsOf(Command command);

// A value as the parser takes it for one: neither commas nor brackets part it.
std::string OneValue(std::string value);

// The whole command line. `parsed` is borrowed and is filled when words are parsed.
// `only_apply` saves the time to define the other commands.
std::unique_ptr<CLI::App> MakeApp(Parsed& parsed, bool only_apply = false);

void AddSelfService(CLI::App* app, ServeArgs& serve);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_ARGS_ARGS_PARTS_H_
