// Formats the text of -h and --help, and wraps it to the width of the terminal.

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/join.h"
#include "cli/args/parser.h"
#include "report/output.h"

namespace portcullis::cli {
namespace {

// Returns the width at which to wrap the help. Piped help is wrapped too, because it usually goes
// to a pager.
std::size_t HelpWidth() {
  constexpr std::size_t kNarrowest = 40;
  constexpr std::size_t kUsual = 80;
  if (const std::size_t width = TerminalWidth(STDOUT_FILENO); width != 0) return width;
  const char* const columns = std::getenv("COLUMNS");
  const std::size_t width = columns == nullptr ? 0 : std::strtoul(columns, nullptr, 10);
  return width == 0 ? kUsual : std::max(width, kNarrowest);
}

// Builds the help text of one command.
class HelpPage {
 public:
  explicit HelpPage(const Command& command) : command_(command) {}

  std::string Text(bool is_brief) {
    AddParagraph(std::string(command_.summary));
    AddUsage();
    for (const Command& inner : command_.commands)
      AddEntry(inner.heading, std::string(inner.name), std::string(inner.summary), kCommandColumn);
    // A positional argument that can also be given as a flag is listed both here and with the
    // flags.
    for (const Flag& flag : command_.flags) {
      if (!flag.argument.empty()) AddEntry("Arguments", flag.argument, flag.help, column_);
    }
    if (is_brief) {
      AddCommonFlags();
    } else {
      AddAllFlags();
      AddStatuses();
    }
    // Examples are commands, which are not wrapped.
    if (!command_.examples.empty()) out_ += "\nExamples:\n";
    for (const std::string_view example : command_.examples)
      out_.append("  ").append(example).append("\n");
    if (is_brief || !command_.note.empty()) out_ += "\n";
    if (!command_.note.empty()) AddParagraph(std::string(command_.note));
    if (is_brief) AddParagraph("Use --help for all flags and the exit statuses.");
    return std::move(out_);
  }

 private:
  static constexpr std::size_t kCommandColumn = 18;

  void AddParagraph(const std::string& text) { out_ += report::Indent(text, 0, width_); }

  // Appends an entry with `name` on the left and `text` starting at `column`. A long name gets its
  // own line.
  void AddEntry(std::string_view title, const std::string& name, const std::string& text,
                std::size_t column) {
    if (std::exchange(title_, title) != title) out_.append("\n").append(title).append(":\n");
    std::string lines = report::Indent(text, column, width_);
    if (name.size() + 4 <= column) {
      lines.replace(2, name.size(), name);
    } else {
      // Later lines of a name are indented, so that they do not look like another entry.
      out_ += report::Indent(name, 4, width_).substr(2);
    }
    out_ += lines;
  }

  void AddUsage() {
    std::string usage = "Usage: " + command_.path + " [OPTIONS]";
    for (const Flag& flag : command_.flags) {
      if (flag.argument.empty()) continue;
      const std::string name = flag.argument + (flag.is_list() ? "..." : "");
      usage += flag.is_required ? " " + name : " [" + name + "]";
    }
    AddParagraph(usage + (command_.commands.empty() ? "" : " COMMAND"));
  }

  static std::string WithValue(const std::vector<std::string>& names, const Flag& flag) {
    return base::Join(names) + (flag.is_switch() ? "" : " " + flag.value);
  }

  // Appends the flags that `-h` shows. It omits their aliases, and prints only the first sentence
  // of each description.
  void AddCommonFlags() {
    std::vector<const Flag*> shown;
    for (const std::string_view name : command_.common) shown.push_back(command_.Find(name));
    for (const Flag& flag : command_.flags) {
      if (command_.common.empty() && &flag != &command_.flags.front() && !flag.names.empty() &&
          flag.group != kKyvernoGroup && flag.group != kHiddenGroup)
        shown.push_back(&flag);
    }
    for (const Flag* flag : shown) {
      std::vector<std::string> names = flag->names;
      names.resize(names.front().starts_with("--") ? 1 : 2);
      AddEntry("Common flags", WithValue(names, *flag), flag->help.substr(0, flag->help.find(". ")),
               column_);
    }
  }

  // Appends the flags that `--help` shows, group by group. Groups appear in the order of their
  // first flags, except that the group for Kyverno's CLI comes last.
  void AddAllFlags() {
    std::vector<std::string_view> groups;
    const auto add_group = [&groups](std::string_view group) {
      if (std::ranges::count(groups, group) == 0) groups.push_back(group);
    };
    for (const Flag& flag : command_.flags) {
      if (&flag != &command_.flags.front() && !flag.names.empty() && flag.group != kKyvernoGroup &&
          flag.group != kHiddenGroup)
        add_group(flag.group);
    }
    add_group(kOptionsGroup);
    add_group(kKyvernoGroup);
    for (const std::string_view group : groups) {
      for (const Flag& flag : command_.flags) {
        if (flag.group == group && !flag.names.empty())
          AddEntry(group, WithValue(flag.names, flag), DescriptionOf(flag), column_);
      }
    }
  }

  static std::string DescriptionOf(const Flag& flag) {
    std::string text = flag.help;
    if (!flag.needs.empty()) text.append("; needs ").append(flag.needs);
    if (!flag.excludes.empty()) text += "; not with " + base::Join(flag.excludes);
    return flag.is_required ? text + " (required)" : text;
  }

  void AddStatuses() {
    for (std::size_t status = 0; status < command_.statuses.size(); ++status) {
      const std::string text(command_.statuses[status]);
      if (!text.empty()) AddEntry("Exit status", std::to_string(status), text, 5);
    }
  }

  const Command& command_;
  const std::size_t width_ = HelpWidth();
  // The column at which the descriptions of flags start.
  const std::size_t column_ = width_ < 80 ? 14 : 30;
  std::string_view title_;  // the last entry's section title
  std::string out_;
};

}  // namespace

std::string HelpText(const Command& command, bool is_brief) {
  return HelpPage(command).Text(is_brief);
}

}  // namespace portcullis::cli
