#ifndef PORTCULLIS_CLI_ARGS_PARSER_H_
#define PORTCULLIS_CLI_ARGS_PARSER_H_

// What is made from the declarations of the commands: `Args`, the help and the completion scripts.
// Only parser.cc knows CLI11. One thread.

#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "cli/args/args.h"
#include "cli/args/command.h"
#include "cli/args/settings.h"

namespace portcullis::cli {

// Adds all commands to the program. Their flags point into `parsed`.
using Declare = void (*)(Command& program, Parsed& parsed);

// After help or a usage error, which are printed, the result has no function to run.
Args ParseArgs(int argc, char** argv, Declare declare);

// What `-h` prints if `is_brief`, and otherwise `--help`.
std::string HelpText(const Command& command, bool is_brief);

// For bash, zsh or fish.
std::string CompletionScript(const Command& program, const std::string& shell);

// The parts of the parser.

// Settings of portcullis.yaml as the words of a command line.
struct SettingWords {
  std::vector<std::string> words;
  // Each option by itself, with the place in the file that an error in it gets.
  std::vector<std::pair<std::vector<std::string>, base::Error>> options;
};

// What the project's configuration adds to a command line that was parsed: the words of all options
// that it does not have.
struct ProjectWords {
  bool ok = true;  // false: the configuration is wrong, and a message was printed
  std::string file;
  std::string folder;  // to which its patterns are relative
  bool has_excludes = false;
  int kubernetes = 0;    // the target, unless the command line names one
  SettingWords own;      // for the flags of the command
  SettingWords foreign;  // for the flags that the command does not have
  std::string environment;
  std::vector<ProjectWords> environments;  // that are to be checked, each whole
  bool ignores_environments = false;
};
// If `revision` is not null, the keys that change decisions come from its configuration.
ProjectWords ReadProjectWords(const Command& command, const Parsed& parsed,
                              const Settings& settings, const project::Checkout* revision);

// Turns the words behind -o into formats, files and a place for mutated objects. Returns what is
// wrong with them, or nothing.
std::string SettleOutputs(const Command& command, Parsed& parsed);

// A value as the parser takes it for one: neither commas nor brackets part it.
std::string OneValue(std::string value);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_ARGS_PARSER_H_
