#ifndef PORTCULLIS_CLI_ARGS_COMMAND_H_
#define PORTCULLIS_CLI_ARGS_COMMAND_H_

// The declaration of a command: its flags, help, exit statuses and function. The parser, the help
// and the completion scripts are made from these values. One thread.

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

// The values that flags write to: `args`, and words that become a part of it after parsing.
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
  std::string config;                     // a portcullis.yaml; empty: the one of the project
  bool no_config = false;                 // read none
  std::vector<std::string> environments;  // that are selected
  std::string refused;                    // why the flags do not go together; empty: they do
};

// Groups of flags that the help treats specially. The last two are not in `-h`.
inline constexpr std::string_view kOptionsGroup = "Options";
inline constexpr std::string_view kKyvernoGroup = "For Kyverno's CLI";
inline constexpr std::string_view kHiddenGroup;

// Where the old side of `diff --since` gets a flag's value, and the files that it names.
enum class Origin : std::uint8_t {
  // Both sides have today's. A revision must not choose credentials, programs, downloads or
  // outputs.
  kThisRun,
  // The flag changes decisions. Unless the command line has it, it comes from the revision's
  // portcullis.yaml. `--search` cannot show its effect, and says so if it has changed.
  kRevision,
  // The same, but it changes the policies or what they look up, so `--search` shows its effect.
  kRevisionInSearch,
};

struct Flag {
  // A bool or a function without a parameter makes a switch. A list makes a flag repeatable.
  using Target = std::variant<bool*, std::function<void()>, std::string*, std::vector<std::string>*,
                              int*, std::size_t*, std::optional<std::size_t>*,
                              std::function<void(const std::string&)>>;
  // Why a word is wrong; empty if it is not.
  using Problem = std::function<std::string(const std::string&)>;

  // `spec` is the names and the value, as in "-r,--resource PATH...". A name without dashes is an
  // argument. `PATH...` is split at commas, `on|off` takes only those words, and `SIZE` takes
  // units. The target's present value is shown as the default, unless `text` names one.
  Flag(std::string_view title, std::string_view spec, Target to, std::string text);

  Flag& Required() { return With(is_required, true); }
  Flag& TakeLast() { return With(takes_last, true); }
  Flag& Join(char with) { return With(joiner, with); }  // repeated values become one string
  Flag& Range(int least, int most) { return With(range, std::pair(least, most)); }
  Flag& Check(Problem problem) { return With(check, std::move(problem)); }
  Flag& Needs(std::string_view other) { return With(needs, other); }
  Flag& Excludes(std::vector<std::string_view> others) { return With(excludes, std::move(others)); }
  // For more words than fit into `spec`. The help lists them.
  Flag& OneOf(std::vector<std::string> words);

  // The next four make the flag a setting (settings.h). Say them in one declaration of the flag:
  // they hold for the flag of that name in every command.
  Flag& Key(std::string_view name, project::ConfigType type, std::string_view description) {
    return With(key, project::ConfigKey{name, type, description});
  }
  Flag& PerEnvironment() { return With(is_per_environment, true); }  // of its key
  Flag& From(Origin where) { return With(origin, where); }
  Flag& Clonable() { return With(is_clonable, true); }  // an input that may be a git URL

  // The target's present value; empty for a function or a list, and for zero and the like.
  std::string ValueText() const;

  bool is_switch() const { return target.index() < 2; }
  bool is_list() const { return std::holds_alternative<std::vector<std::string>*>(target); }

  std::string_view group;
  std::string argument;            // its name, if the value may stand without a flag
  std::vector<std::string> names;  // with dashes
  std::string value;
  Target target;
  std::string help;
  std::vector<std::string> choices;  // empty: any word
  std::string_view needs;            // a flag, or empty
  std::vector<std::string_view> excludes;
  std::optional<std::pair<int, int>> range;
  Problem check;
  std::optional<project::ConfigKey> key;  // in portcullis.yaml
  pipeline::InputMember input = nullptr;  // set if it names files that a run reads
  Origin origin = Origin::kThisRun;
  bool is_per_environment = false;
  bool is_clonable = false;
  char joiner = '\0';
  bool is_required = false;
  bool takes_last = false;
  bool is_given = false;  // after parsing

 private:
  Flag& With(auto& member, auto now) {
    member = std::move(now);
    return *this;
  }
};

// Adds flags under one title of the help.
class FlagGroup {
 public:
  FlagGroup(std::list<Flag>& flags, std::string_view title) : flags_(flags), title_(title) {}
  Flag& Add(std::string_view spec, Flag::Target target, std::string help) const;
  // A flag that names files for the run to read. No output may replace them.
  Flag& AddInput(std::string_view spec, Args& args, pipeline::InputMember member,
                 std::string help) const;

 private:
  std::list<Flag>& flags_;
  std::string_view title_;
};

// What a command takes from portcullis.yaml. Each level includes those before it.
enum class ConfigUse : std::uint8_t {
  kNothing,
  kVersion,       // of Kubernetes
  kInputs,        // the keys for which the command has flags, except for the two below
  kEnvironments,  // one run for each, and `strict`
  kOutputs,
};

// What -o takes. Each level includes those before it.
enum class OutputUse : std::uint8_t {
  kFormat,
  kReportFiles,
  kObjects,  // a file or directory for mutated and generated objects
};

// Its texts are literals.
struct About {
  std::string_view name{};
  std::string_view summary{};
  int (*run)(const Args&) = nullptr;           // null for a command that has subcommands
  std::array<std::string_view, 4> statuses{};  // by number; empty: it is not used
  std::vector<std::string_view> examples{};
  std::vector<std::string_view> common{};  // the flags that `-h` shows; empty: all
  std::string_view note{};                 // a last paragraph
};

struct Command : About {
  explicit Command(About about, std::string typed = "portcullis");
  Command(const Command&) = delete;
  Command& operator=(const Command&) = delete;

  // Adds a subcommand, which the help lists under `next_heading`.
  Command& Add(About about);
  FlagGroup Group(std::string_view title = kOptionsGroup) { return {flags, title}; }

  // By any of its names; null if there is none.
  const Flag* Find(std::string_view flag) const;
  bool IsGiven(std::string_view flag) const;
  // Refuses the command line if it has one of these flags: the message is its name and `reason`.
  void Refuse(std::initializer_list<std::string_view> refused, std::string_view reason,
              Parsed& parsed) const;

  std::string path;  // "portcullis cel eval"
  std::string_view heading;
  std::string_view next_heading = "Subcommands";
  std::list<Command> commands;
  std::list<Flag> flags;             // the first is -h
  std::vector<std::string> formats;  // of -o, the default first
  OutputUse outputs = OutputUse::kFormat;
  ConfigUse config = ConfigUse::kNothing;
  // Runs after parsing, and only if this is the command that was given. Declaring runs for all
  // commands, so what sets one apart from the others in `Args` belongs here.
  std::function<void()> finish;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_ARGS_COMMAND_H_
