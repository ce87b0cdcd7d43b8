#ifndef PORTCULLIS_CLI_ARGS_PARSER_H_
#define PORTCULLIS_CLI_ARGS_PARSER_H_

// These functions use the declarations of the commands to parse a command line into `Args`, and to
// make the help and the completion scripts. Only parser.cc depends on the CLI11 library. Not
// thread-safe.

#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "cli/args/args.h"
#include "cli/args/command.h"
#include "cli/args/settings.h"

namespace portcullis::cli {

// A function that adds all commands to `program`. Their flags point into `parsed`.
using Declare = void (*)(Command& program, Parsed& parsed);

// Parses the command line. If it prints help or a usage error instead, the result's `run` is null.
Args ParseArgs(int argc, char** argv, Declare declare);

// Returns the text of `-h` if `is_brief` is true, and otherwise the text of `--help`.
std::string HelpText(const Command& command, bool is_brief);

// Returns the completion script for `shell`, which is bash, zsh or fish.
std::string CompletionScript(const Command& program, const std::string& shell);

// The declarations below are internal to the parser.

// Holds settings from portcullis.yaml, translated into command-line arguments.
struct SettingWords {
  std::vector<std::string> words;
  // The same arguments, grouped by option. Each group has the option's location in portcullis.yaml,
  // for use in error messages.
  std::vector<std::pair<std::vector<std::string>, base::Error>> options;
};

// Holds the arguments that portcullis.yaml adds to a parsed command line. Options that are already
// on the command line are left out.
struct ProjectWords {
  bool ok = true;  // False if the configuration is invalid. The error has then been printed.
  std::string file;
  std::string folder;  // The directory to which the configuration's path patterns are relative.
  bool has_excludes = false;
  // The configured Kubernetes minor version, or 0 if there is none or the command line gives one.
  int kubernetes = 0;
  SettingWords own;      // settings for which the command has flags
  SettingWords foreign;  // settings for which the command has no flag
  std::string environment;
  project::EnvironmentPaths environment_paths;
  // The complete arguments for each environment that is to be checked.
  std::vector<ProjectWords> environments;
  bool ignores_environments = false;
};
// Reads portcullis.yaml and translates it into arguments for `command`. If `revision` is not null,
// the keys that change admission decisions come from that revision's portcullis.yaml.
ProjectWords ReadProjectWords(const Command& command, const Parsed& parsed,
                              const Settings& settings, const project::Checkout* revision);

// Sorts the values of -o into formats, report files and a path for mutated objects. Returns an
// error message, or "" if the values are valid.
std::string SettleOutputs(const Command& command, Parsed& parsed);

// Escapes `value` so that the parser reads it as a single value, even if it has commas or brackets.
std::string OneValue(std::string value);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_ARGS_PARSER_H_
