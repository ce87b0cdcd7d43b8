#include "cli/args/args.h"

#include <sys/ioctl.h>
#include <unistd.h>
#include <cstdlib>
#include <string_view>

#include "cli/args/settings.h"

namespace portcullis::cli {
namespace {

std::string_view Variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? std::string_view() : value;
}

}  // namespace

std::vector<std::vector<std::string>*> ClonablePathsOf(Args& args) {
  std::vector<std::vector<std::string>*> lists = {&args.test.paths};
  for (const Settings::Input& input : args.settings->inputs()) {
    if (input.is_clonable) lists.push_back(std::get<std::vector<std::string>*>(input.member(args)));
  }
  return lists;
}

bool UseColor(const Args& args, int descriptor) {
  if (args.color != "auto") return args.color == "always";
  if (!Variable("NO_COLOR").empty()) return false;
  const std::string_view force = Variable("FORCE_COLOR");
  if (!force.empty()) return force != "0";
  return isatty(descriptor) == 1 && Variable("TERM") != "dumb";
}

pipeline::Console ConsoleOf(const Args& args) {
  return {.problems = stderr,
          .progress = stderr,
          .results = stdout,
          .color = UseColor(args, STDERR_FILENO)};
}

std::size_t TerminalWidth(int descriptor) {
  constexpr std::size_t kNarrowest = 40;
  constexpr std::size_t kUsual = 80;
  if (isatty(descriptor) != 1) return 0;
  std::size_t width = std::strtoul(std::string(Variable("COLUMNS")).c_str(), nullptr, 10);
  winsize size{};
  if (width == 0 && ioctl(descriptor, TIOCGWINSZ, &size) == 0) width = size.ws_col;
  if (width == 0) width = kUsual;
  return width < kNarrowest ? kNarrowest : width;
}

}  // namespace portcullis::cli
