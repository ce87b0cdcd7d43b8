#ifndef PORTCULLIS_CLI_ARGS_COMMAND_H_
#define PORTCULLIS_CLI_ARGS_COMMAND_H_

// These types declare a command: its flags, help, exit statuses and the function that runs it. The
// parser, the help and the completion scripts are all made from the declarations. Not thread-safe.

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "cli/args/args.h"
#include "project/config/config.h"

namespace portcullis::cli {

// Holds the variables in which flags store their values. Most flags write to `args` directly. The
// other members are intermediate values, from which `args` is completed after parsing.
struct Parsed {
  Args args;
  std::string defaulting = "on";
  std::string validate = "warn";
  std::vector<std::string> outputs;
  std::string report_format = "yaml";
  bool table = false;
  bool policy_report = false;
  bool ignored_flag = false;
  std::string ignored_word;
  // The path of --config. If it is empty, the project's portcullis.yaml is used.
  std::string config;
  bool no_config = false;                 // true if no portcullis.yaml is to be read
  std::vector<std::string> environments;  // the names given to --environment
  // The error message for an invalid combination of flags, or empty if there is no error.
  std::string refused;
};

// The help treats these groups of flags specially. `-h` omits kKyvernoGroup and kHiddenGroup.
inline constexpr std::string_view kOptionsGroup = "Options";
inline constexpr std::string_view kKyvernoGroup = "For Kyverno's CLI";
inline constexpr std::string_view kHiddenGroup;

// `diff --since` compares an old Git revision with the working tree. This enum says from which of
// the two the old side takes a flag's value, and the files that the flag names.
enum class Origin : std::uint8_t {
  // Both sides use the current run's value, because an old revision must not choose credentials,
  // programs, downloads or outputs.
  kThisRun,
  // The flag changes admission decisions. Unless it is on the command line, the old side takes it
  // from the revision's portcullis.yaml. `--search` cannot show the flag's effect, and warns if the
  // value has changed.
  kRevision,
  // The old side gets the value as for kRevision. But the flag changes the policies or the data
  // that they look up, so `--search` does show its effect.
  kRevisionInSearch,
};

struct Flag {
  // A target receives the flag's value. With a bool or a function without parameters, the flag is a
  // switch and takes no value. With a list, the flag may be repeated.
  using Target = std::variant<bool*, std::function<void()>, std::string*, std::vector<std::string>*,
                              int*, std::size_t*, std::optional<std::size_t>*,
                              std::function<void(const std::string&)>>;
  // A function that checks a flag's value. It returns an error message, or "" for a valid value.
  using Problem = std::function<std::string(const std::string&)>;

  // `spec` gives the flag's names and a placeholder for its value, as in "-r,--resource PATH...". A
  // name without dashes declares a positional argument. Some placeholders have an effect: `PATH...`
  // is split at commas, `on|off` accepts only those words, and `SIZE` accepts units. The help shows
  // the target's current value as the default, unless `text` already names a default.
  Flag(std::string_view title, std::string_view spec, Target to, std::string text);

  Flag& Required() { return With(is_required, true); }
  Flag& TakeLast() { return With(takes_last, true); }
  Flag& Join(char with) { return With(joiner, with); }  // repeated values become one string
  Flag& Range(int least, int most) { return With(range, std::pair(least, most)); }
  Flag& Check(Problem problem) { return With(check, std::move(problem)); }
  Flag& Needs(std::string_view other) { return With(needs, other); }
  Flag& Excludes(std::vector<std::string_view> others) { return With(excludes, std::move(others)); }
  // Restricts the value to `words`, and lists them in the help. Use it for choices that are too
  // many to fit into `spec`.
  Flag& OneOf(std::vector<std::string> words);

  // The next four methods declare how the flag relates to portcullis.yaml and to the inputs of a
  // run (see settings.h). Call them in only one declaration of the flag, because they apply to the
  // flag of that name in every command.
  Flag& Key(std::string_view name, project::ConfigType type, std::string_view description) {
    return With(key, project::ConfigKey{name, type, description});
  }
  // Lets each environment in portcullis.yaml have its own value for the flag's key.
  Flag& PerEnvironment() { return With(is_per_environment, true); }
  Flag& From(Origin where) { return With(origin, where); }
  // Marks the flag as an input whose paths may be Git URLs.
  Flag& Clonable() { return With(is_clonable, true); }

  // Returns the target's current value as text. Returns "" for false or zero, and if the target is
  // a function, a list or an optional.
  std::string ValueText() const;

  bool is_switch() const { return target.index() < 2; }
  bool is_list() const { return std::holds_alternative<std::vector<std::string>*>(target); }

  std::string_view group;
  std::string argument;            // the positional argument's name, if there is one
  std::vector<std::string> names;  // the flag's names, with their dashes
  std::string value;
  Target target;
  std::string help;
  std::vector<std::string> choices;  // the allowed values; empty allows any
  std::string_view needs;            // another flag that is required, or empty
  std::vector<std::string_view> excludes;
  std::optional<std::pair<int, int>> range;
  Problem check;
  std::optional<project::ConfigKey> key;  // the flag's key in portcullis.yaml
  pipeline::InputMember input = nullptr;  // set if the flag names files that a run reads
  Origin origin = Origin::kThisRun;
  bool is_per_environment = false;
  bool is_clonable = false;
  char joiner = '\0';
  bool is_required = false;
  bool takes_last = false;
  bool is_given = false;  // true if the parser has seen the flag

 private:
  Flag& With(auto& member, auto now) {
    member = std::move(now);
    return *this;
  }
};

// Adds flags that the help lists under the same title.
class FlagGroup {
 public:
  FlagGroup(std::list<Flag>& flags, std::string_view title) : flags_(flags), title_(title) {}
  Flag& Add(std::string_view spec, Flag::Target target, std::string help) const;
  // Adds a flag that names files for the run to read. No output may overwrite those files.
  Flag& AddInput(std::string_view spec, Args& args, pipeline::InputMember member,
                 std::string help) const;

 private:
  std::list<Flag>& flags_;
  std::string_view title_;
};

// Says how much of portcullis.yaml a command uses. Each level includes the levels before it.
enum class ConfigUse : std::uint8_t {
  kNothing,
  kVersion,       // the Kubernetes version
  kInputs,        // the other keys for which the command has flags, except those below
  kPolicySets,    // one run for each environment, if any has policies or exceptions of its own
  kEnvironments,  // `environments`, with one run for each, and `strict`
  kOutputs,
};

// Says which kinds of value a command accepts for -o. Each level includes the levels before it.
enum class OutputUse : std::uint8_t {
  kFormat,
  kReportFiles,
  kObjects,  // a file or directory for mutated and generated objects
};

// Describes a command. The struct does not own its texts, so they must be string literals.
struct About {
  std::string_view name{};
  std::string_view summary{};
  int (*run)(const Args&) = nullptr;  // null for a command that has subcommands
  // The meaning of each exit status, indexed by the status. An unused status has an empty text.
  std::array<std::string_view, 4> statuses{};
  std::vector<std::string_view> examples{};
  // The flags that `-h` shows. If the list is empty, `-h` shows all ordinary flags.
  std::vector<std::string_view> common{};
  std::string_view note{};  // the last paragraph of the help
};

struct Command : About {
  explicit Command(About about, std::string typed = "portcullis");
  Command(const Command&) = delete;
  Command& operator=(const Command&) = delete;

  // Adds a subcommand, which the help lists under `next_heading`.
  Command& Add(About about);
  FlagGroup Group(std::string_view title = kOptionsGroup) { return {flags, title}; }

  // Returns the flag that has this name or alias, or null if there is none.
  const Flag* Find(std::string_view flag) const;
  bool IsGiven(std::string_view flag) const;
  // Rejects the command line if it has one of the flags in `refused`. The error message is the
  // flag's name followed by `reason`.
  void Refuse(std::initializer_list<std::string_view> refused, std::string_view reason,
              Parsed& parsed) const;

  std::string path;  // the full name, such as "portcullis cel eval"
  std::string_view heading;
  std::string_view next_heading = "Subcommands";
  std::list<Command> commands;
  std::list<Flag> flags;             // the first flag is always -h
  std::vector<std::string> formats;  // the formats for -o, with the default first
  OutputUse outputs = OutputUse::kFormat;
  ConfigUse config = ConfigUse::kNothing;
  // This callback runs after parsing, and only for the command that the user chose. All commands
  // are declared on every run and share one `Args`, so set command-specific values here and not in
  // the declaration.
  std::function<void()> finish;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_ARGS_COMMAND_H_
