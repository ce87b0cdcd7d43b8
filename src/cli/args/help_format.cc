// The layout of --help: wrapped to the terminal, with the names of values (FILE, DURATION) and the
// exit statuses of the command.

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/join.h"
#include "cli/args/args_parts.h"
#include "cli/args/help_texts.h"
#include "report/output.h"

namespace portcullis::cli {
namespace {

// Help is wrapped in a pipe too, because that is usually a pager.
std::size_t HelpWidth() {
  constexpr std::size_t kNarrowest = 40;
  constexpr std::size_t kUsual = 80;
  if (const std::size_t width = TerminalWidth(STDOUT_FILENO); width != 0) return width;
  const char* const columns = std::getenv("COLUMNS");
  const std::size_t width = columns == nullptr ? 0 : std::strtoul(columns, nullptr, 10);
  return width == 0 ? kUsual : std::max(width, kNarrowest);
}

class HelpPage {
 public:
  explicit HelpPage(const CLI::App& app) : app_(app), path_(CommandPath(app)) {}

  std::string Text() {
    out_ = report::Indent(app_.get_description(), 0, width_);
    AddUsage();
    AddCommands();
    AddArguments();
    AddOptions();
    const std::string footer = app_.get_footer();
    const bool has_statuses = footer.starts_with(kStatusTitle);
    const std::size_t end = has_statuses ? std::min(footer.find('\n'), footer.size()) : 0;
    AddStatuses(has_statuses ? std::string_view(footer).substr(0, end).substr(kStatusTitle.size())
                             : ExitStatusesOf(path_));
    // Examples are commands, which are not wrapped.
    if (const std::size_t rest = footer.find_first_not_of('\n', end); rest != std::string::npos) {
      out_ += "\n" + footer.substr(rest) + (footer.ends_with('\n') ? "" : "\n");
    }
    return out_;
  }

 private:
  static constexpr std::string_view kStatusTitle = "Exit status: ";

  std::vector<const CLI::App*> Commands() const {
    return app_.get_subcommands([](const CLI::App* app) { return !app->get_group().empty(); });
  }

  // `name`, and `text` from `column` on. A long name has its own line.
  void AddEntry(const std::string& name, const std::string& text, std::size_t column) {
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
    std::string usage = "Usage: " + TypedCommand(app_) + " [OPTIONS]";
    for (const CLI::Option* option : app_.get_options()) {
      if (!option->get_positional() || option->get_group().empty()) continue;
      const std::string name =
          option->get_name(/*positional=*/true) + (option->get_expected_max() > 1 ? "..." : "");
      usage += option->get_required() ? " " + name : " [" + name + "]";
    }
    out_ += report::Indent(usage + (Commands().empty() ? "" : " COMMAND"), 0, width_);
  }

  void AddCommands() {
    constexpr std::size_t kColumn = 18;
    if (!Commands().empty()) out_ += "\nSubcommands:\n";
    for (const CLI::App* command : Commands())
      AddEntry(command->get_name(), command->get_description(), kColumn);
  }

  std::string GroupOf(const CLI::Option& option) const {
    if (option.get_group().empty() || !option.nonpositional()) return {};
    const std::string_view own = path_ == "serve" ? ServeGroupOf(option.get_name()) : "";
    if (!own.empty()) return std::string(own);
    return option.get_group() == "OPTIONS" ? "Options" : option.get_group();
  }

  // An argument may be an option too, and is then listed twice.
  void AddArguments() {
    std::string title = "\nArguments:\n";
    for (const CLI::Option* option : app_.get_options()) {
      if (!option->get_positional() || option->get_group().empty()) continue;
      out_ += std::exchange(title, "");
      AddEntry(option->get_name(/*positional=*/true), DescriptionOf(*option), column_);
    }
  }

  void AddOptions() {
    std::vector<std::string> groups;
    for (const CLI::Option* option : app_.get_options()) {
      const std::string group = GroupOf(*option);
      if (option == app_.get_help_ptr() || group.empty()) continue;
      if (std::ranges::count(groups, group) == 0) groups.push_back(group);
    }
    const std::string help_group = GroupOf(*app_.get_help_ptr());
    if (std::ranges::count(groups, help_group) == 0) groups.push_back(help_group);
    for (const std::string& group : groups) {
      std::string title = "\n" + group + ":\n";
      for (const CLI::Option* option : app_.get_options()) {
        if (GroupOf(*option) != group) continue;
        out_ += std::exchange(title, "");
        AddEntry(NameOf(*option), DescriptionOf(*option), column_);
      }
    }
  }

  std::string NameOf(const CLI::Option& option) const {
    std::vector<std::string> names;
    for (const std::string& name : option.get_snames()) names.push_back("-" + name);
    for (const std::string& name : option.get_lnames()) names.push_back("--" + name);
    if (option.get_items_expected_max() == 0) return base::Join(names);
    // `create` reads all its options as lists, so the type does not tell which may be repeated.
    const bool is_list = option.get_expected_max() > 1 && !path_.starts_with("create ") &&
                         !option.check_lname("output");
    return base::Join(names) + " " + ValueOf(option) + (is_list ? "..." : "");
  }

  // The option's own type_name() if it has one; the parser's names are replaced.
  std::string ValueOf(const CLI::Option& option) const {
    std::string type = option.get_type_name();
    type.resize(std::min(type.find(':'), type.size()));
    const bool is_number = type == "INT" || type == "UINT" || type == "FLOAT";
    if (type != "TEXT" && !is_number) return type;
    if (const std::string_view name = ValueNameOf(path_, option.get_name()); !name.empty())
      return std::string(name);
    if (const auto values = ValuesOf(option); HasShortValues(values))
      return base::Join(values, "|");
    return is_number ? "N" : "VALUE";
  }

  static bool HasShortValues(const std::vector<std::string>& values) {
    constexpr std::size_t kLongest = 30;
    return !values.empty() && base::Join(values, "|").size() <= kLongest;
  }

  // The parser has the default of a size in bytes.
  std::string DefaultOf(const CLI::Option& option) const {
    constexpr std::size_t kMebibyte = std::size_t{1} << 20U;
    std::string text = option.get_default_str();
    const std::size_t bytes = std::strtoul(text.c_str(), nullptr, 10);
    if (ValueOf(option) != "SIZE" || bytes == 0 || bytes % kMebibyte != 0) return text;
    return std::to_string(bytes / kMebibyte) + "MiB";
  }

  std::string DescriptionOf(const CLI::Option& option) const {
    std::string text = option.get_description();
    const std::vector<std::string> values = ValuesOf(option);
    if (!values.empty() && !HasShortValues(values)) text += "; values: " + base::Join(values);
    if (text.find("default") == std::string::npos && !option.get_default_str().empty() &&
        option.get_items_expected_max() != 0) {
      text += " (default: " + DefaultOf(option) + ")";
    }
    const auto add_others = [&text](std::string_view words, const auto& options) {
      std::vector<std::string> names;
      for (const CLI::Option* other : options) {
        if (text.find(other->get_name()) == std::string::npos) names.push_back(other->get_name());
      }
      std::ranges::sort(names);
      if (!names.empty()) text.append(words).append(base::Join(names));
    };
    add_others("; needs ", option.get_needs());
    add_others("; not with ", option.get_excludes());
    return option.get_required() && !option.get_positional() ? text + " (required)" : text;
  }

  // "0 text; 1 text": one entry for each number.
  void AddStatuses(std::string_view statuses) {
    if (statuses.empty()) return;
    out_ += "\nExit status:\n";
    if (statuses.ends_with('.')) statuses.remove_suffix(1);
    const auto starts_entry = [&](std::size_t at) {
      const std::string_view next = statuses.substr(at + 2, 2);
      return next.size() == 2 && next[0] >= '0' && next[0] <= '9' && next[1] == ' ';
    };
    while (statuses.size() > 2) {
      std::size_t end = statuses.find("; ");
      while (end != std::string_view::npos && !starts_entry(end))
        end = statuses.find("; ", end + 1);
      AddEntry(std::string(1, statuses[0]), std::string(statuses.substr(0, end).substr(2)), 5);
      statuses = end == std::string_view::npos ? "" : statuses.substr(end + 2);
    }
  }

  const CLI::App& app_;
  const std::string path_;
  const std::size_t width_ = HelpWidth();
  const std::size_t column_ = width_ < 80 ? 14 : 30;  // of the descriptions of options
  std::string out_;
};

class HelpFormatter final : public CLI::FormatterBase {
 public:
  std::string make_help(const CLI::App* app, std::string /*name*/,
                        CLI::AppFormatMode /*mode*/) const override {
    return HelpPage(*app).Text();
  }
};

}  // namespace

// The values that an option is checked against stand in the name of its type: `TEXT:{on,off}`.
std::vector<std::string> ValuesOf(const CLI::Option& option) {
  const std::string type = option.get_type_name();
  const std::size_t start = type.find(":{");
  if (start == std::string::npos || !type.ends_with('}')) return {};
  return CLI::detail::split(type.substr(start + 2, type.size() - start - 3), ',');
}

void UseOwnHelp(CLI::App& root) {
  root.formatter(std::make_shared<HelpFormatter>());
  root.set_help_flag("-h,--help", "show this help");
}

}  // namespace portcullis::cli
